#include "broker/sign_in/first_user.h"

#include "broker/sign_in/sign_in_for_test.h"
#include "broker/testing/echo_table.h"

namespace weir::broker::testing {
namespace {

class FirstUser : public ::testing::Test, protected SaslRig {
 protected:
  FirstUser() : SaslRig(echo_table()) {}

  Result<UserCreation> create(NewUser user) {
    return run(create_user({rig.engine, rig.node.workers(), rig.node.random()}, std::move(user),
                           rig.world.now() + 10s));
  }
  const api::SecurityRecords& rights() { return stored().records(api::SecurityKind::rights); }

  const NewUser admin{.name = "admin", .password = Secret("secret"), .only_as_first = true};
};

TEST_F(FirstUser, only_the_first_becomes_a_super_user) {
  EXPECT_EQ(create({"al", Secret("one")}).value(), UserCreation::first_user);
  EXPECT_EQ(create({"bo", Secret("two")}).value(), UserCreation::further_user);
  EXPECT_EQ(create({"bo", Secret("three")}).value(), UserCreation::new_password);
  EXPECT_EQ(rights(), (api::SecurityRecords{{"User:al", ""}}));
  EXPECT_TRUE(run(sign_in.check_password("bo", Secret("three"))).value());
  EXPECT_FALSE(run(sign_in.check_password("bo", Secret("two"))).value());
}

TEST_F(FirstUser, a_deleted_admin_does_not_come_back) {
  ASSERT_EQ(create(admin).value(), UserCreation::first_user);
  delete_user("admin");
  EXPECT_EQ(create(admin).value(), UserCreation::skipped);
  EXPECT_FALSE(has_user(stored(), "admin"));
}

TEST_F(FirstUser, gives_way_to_a_user_that_another_broker_has_just_made) {
  rig.engine.unseen_change = [this] { set_password("al", "secret"); };
  EXPECT_EQ(create(admin).value(), UserCreation::skipped);
  EXPECT_TRUE(rights().empty());
}

TEST_F(FirstUser, an_old_cluster_is_told_to_raise_its_level) {
  stored().outcome = {.refusal = api::Refusal::unsupported_level};
  EXPECT_TRUE(create(admin).error().message.contains("weir feature raise 2"));
}

}  // namespace
}  // namespace weir::broker::testing
