// The APIs of ACLs and rights, with the real authorizer and the audit log.
#include "broker/access/acl_authorizer.h"
#include "broker/access/audit_log.h"
#include "broker/handlers/acl_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/testing/rig.h"
#include "wire/create_acls.h"
#include "wire/create_topics.h"
#include "wire/delete_acls.h"
#include "wire/describe_acls.h"
#include "wire/fetch.h"
#include "wire/manage_rights.h"

namespace weir::broker::handlers {
namespace {

using namespace wire;
using K = KafkaError;
using Creation = CreateAclsRequest::AclCreation;

const std::string kMe(kAnonymous);
const DescribeAclsRequest kAll{1, std::nullopt, 1, std::nullopt, std::nullopt, 1, 1};

class Acls : public ::testing::Test {
 protected:
  explicit Acls(config::StaticValues given = {})
      : rig_(handler_table(), {.given = std::move(given), .complete = [this](BrokerParts& parts) {
                                 parts.audit = &audit_.emplace(parts.log, parts.metrics);
                                 parts.authorizer = &authorizer_.emplace(
                                     parts.engine.security(), rights_options(parts.given));
                               }}) {}

  ManageRightsResponse manage(const ManageRightsRequest& request) {
    return client_.call<ManageRightsResponse>(request, 0);
  }
  void enable_for(const std::string& user) {
    ASSERT_EQ(manage({.check = 1, .add_super_users = {user}}).error_code, 0);
  }
  CreateAclsResponse create(std::vector<Creation> creations) {
    return client_.call<CreateAclsResponse>(CreateAclsRequest{std::move(creations)}, 3);
  }
  DescribeAclsResponse describe() { return client_.call<DescribeAclsResponse>(kAll, 3); }
  static CreateTopicsRequest new_topic(std::string name) {
    return {.topics = {{.name = std::move(name), .num_partitions = 1, .replication_factor = 1}}};
  }
  std::int16_t create_topic(std::string name) {
    return client_.call<CreateTopicsResponse>(new_topic(std::move(name)), 4)
        .topics.at(0)
        .error_code;
  }
  /// Stores an ACL about creating topics, as another broker would.
  void store(auth::Permission permission, std::string name, std::string principal = kMe) {
    const auth::Acl acl{ResourceType::topic,
                        auth::Pattern::prefixed,
                        std::move(name),
                        std::move(principal),
                        "*",
                        Operation::create,
                        permission};
    rig_.engine.security_state.write({api::SecurityKind::acl, key_of(acl), ""});
  }

  std::optional<AuditLog> audit_;
  std::optional<AclAuthorizer> authorizer_;
  testing::Rig rig_;
  testing::RawClient client_ = rig_.connect();
};

TEST_F(Acls, are_refused_while_rights_are_not_checked_and_everything_else_is_allowed) {
  EXPECT_EQ(describe().error_code, code(K::security_disabled));
  EXPECT_EQ(create({{2, "t", 3, kMe, "*", 3, 3}}).results.at(0).error_code,
            code(K::security_disabled));
  EXPECT_EQ(create_topic("t"), 0);
}

TEST_F(Acls, are_created_listed_by_resource_and_deleted) {
  enable_for(kMe);
  const auto made = create({{2, "t", 3, "User:a", "*", 3, 3},
                            {2, "", 3, "User:a", "*", 3, 3},
                            {3, "t", 3, "User:a", "*", 3, 3},
                            {2, "t", 3, "User:b", "*", 4, 2},
                            {2, "t", 3, "User:a", "*", 3, 3}});
  for (std::size_t i = 0; i < 5; ++i)
    EXPECT_EQ(made.results.at(i).error_code, i == 1 ? code(K::invalid_request) : 0);
  ASSERT_EQ(describe().resources.size(), 2u);
  EXPECT_EQ(describe().resources[0].acls.size(), 2u);
  const DeleteAclsRequest of_a{{{1, std::nullopt, 1, "User:a", std::nullopt, 1, 1}, {}}};
  const auto deleted = client_.call<DeleteAclsResponse>(of_a, 3).filter_results;
  EXPECT_EQ(deleted.at(0).matching_acls.size(), 2u);
  EXPECT_EQ(deleted.at(1).error_code, code(K::invalid_request));
  EXPECT_EQ(describe().resources.at(0).acls.at(0).principal, "User:b");
  EXPECT_EQ(rig_.log.count("ACL deleted: allow User:a from * to read topic t"), 1u);
}

TEST_F(Acls, beyond_the_limit_of_a_request_change_nothing) {
  enable_for(kMe);
  const std::vector<Creation> many(kAclsPerRequestMax + 1, {2, "t", 3, "User:a", "*", 3, 3});
  EXPECT_EQ(create(many).results.back().error_code, code(K::invalid_request));
  EXPECT_TRUE(describe().resources.empty());
}

TEST_F(Acls, are_never_checked_without_a_super_user) {
  EXPECT_EQ(manage({.check = 1}).error_code, code(K::policy_violation));
  EXPECT_EQ(manage({.check = 1, .add_super_users = {"checked"}}).error_code,
            code(K::invalid_request));
  enable_for(kMe);
  EXPECT_EQ(manage({.remove_super_users = {kMe}}).error_code, code(K::policy_violation));
  const auto shown = manage({});
  EXPECT_TRUE(shown.checked);
  EXPECT_EQ(shown.super_users, std::vector{kMe});
  EXPECT_FALSE(manage({.check = 0, .remove_super_users = {kMe}}).checked);
}

TEST_F(Acls, name_the_command_that_raises_the_feature_level) {
  rig_.engine.security_state.outcome = {.refusal = api::Refusal::unsupported_level};
  const auto answer = manage({.check = 1, .add_super_users = {kMe}});
  EXPECT_TRUE(answer.error_message.value().contains("weir feature raise 2"));
}

TEST_F(Acls, leave_the_rule_that_decided_in_the_log) {
  enable_for("User:admin");
  store(auth::Permission::allow, "a");
  store(auth::Permission::deny, "ab");
  EXPECT_EQ(create_topic("aa"), 0);
  EXPECT_EQ(create_topic("ab"), code(K::topic_authorization_failed));
  EXPECT_EQ(rig_.log.count("api=CreateTopics resource=topic:aa change=created rule=\"allow " + kMe +
                           " from * to create topic a*\""),
            1u);
  EXPECT_EQ(rig_.log.count("denied principal=" + kMe + " peer=client:"), 1u);
  EXPECT_EQ(rig_.log.count("resource=topic:ab rule=\"deny " + kMe), 1u);
}

TEST_F(Acls, do_not_deny_what_another_broker_has_just_allowed) {
  enable_for("User:admin");
  rig_.engine.unseen_change = [this] { store(auth::Permission::allow, "t"); };
  client_.send(new_topic("t"), 4);
  EXPECT_FALSE(client_.next_frame());
  testing::RawClient again = rig_.connect();
  EXPECT_EQ(again.call<CreateTopicsResponse>(new_topic("t"), 4).topics.at(0).error_code, 0);
}

TEST_F(Acls, end_a_fetch_that_was_parked_before_its_right_ended) {
  ASSERT_EQ(create_topic("t"), 0);
  client_.send(
      FetchRequest{.max_wait_ms = 60'000,
                   .min_bytes = 1,
                   .topics = {{.topic = "t", .partitions = {{.partition_max_bytes = 1'000}}}}},
      12);
  rig_.world.run_for(1s);
  rig_.engine.security_state.write(
      {api::SecurityKind::rights, std::string(api::kRightsChecked), ""});
  const auto answer = client_.receive<FetchResponse>(12).responses.at(0).partitions.at(0);
  EXPECT_NE(answer.error_code, 0);
  EXPECT_EQ(answer.high_watermark, -1);
}

struct AclsWithOpenDefault : Acls {
  AclsWithOpenDefault() : Acls({{"allow.everyone.if.no.acl.found", "true"}}) {}
};

TEST_F(AclsWithOpenDefault, close_only_what_they_name) {
  enable_for("User:admin");
  ASSERT_EQ(create({{4, "kafka-cluster", 3, "User:b", "*", 5, 3}}).results.at(0).error_code, 0);
  store(auth::Permission::allow, "b", "User:b");
  EXPECT_EQ(create_topic("a"), 0);
  EXPECT_EQ(create_topic("b"), code(K::topic_authorization_failed));
}

struct AclsWithSuperUsers : Acls {
  AclsWithSuperUsers() : Acls({{"super.users", "User:CN=a,O=b; " + kMe + " ;"}}) {}
};

TEST_F(AclsWithSuperUsers, do_not_bind_those_of_the_option) {
  EXPECT_EQ(manage({.check = 1}).broker_super_users,
            (std::vector<std::string>{kMe, "User:CN=a,O=b"}));
  store(auth::Permission::deny, "t");
  EXPECT_EQ(create_topic("t"), 0);
}

}  // namespace
}  // namespace weir::broker::handlers
