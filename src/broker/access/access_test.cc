#include "broker/access/access_for_test.h"

namespace weir::broker {
namespace {

using K = KafkaError;
using Rights = AccessOfAFetch;

TEST_F(Rights, each_type_of_resource_has_its_own_error) {
  rights.denied = {"read topic a", "read group a", "alter cluster", "write transactional_id a"};
  EXPECT_EQ(access.check(Operation::read, Resource::topic("a")), K::topic_authorization_failed);
  EXPECT_EQ(access.check(Operation::read, Resource::group("a")), K::group_authorization_failed);
  EXPECT_EQ(access.check(Operation::alter, Resource::cluster()), K::cluster_authorization_failed);
  EXPECT_EQ(access.check(Operation::write, Resource::transactional_id("a")),
            K::transactional_id_authorization_failed);
  EXPECT_EQ(access.check(Operation::write, Resource::topic("a")), K::none);
}

TEST_F(Rights, a_right_on_the_cluster_can_stand_in_for_one_on_the_topic) {
  const TopicRight only_cluster = TopicRight::on_cluster(Operation::create);
  const TopicRight either = only_cluster.or_on_topic(Operation::create);
  rights.denied = {"create topic a"};
  EXPECT_EQ(access.check_topic(either, "a"), K::none);
  rights.denied.insert("create cluster");
  EXPECT_EQ(access.check_topic(either, "a"), K::topic_authorization_failed);
  EXPECT_EQ(access.check_topic(either, "b"), K::none);
  EXPECT_EQ(access.check_topic(only_cluster, "b"), K::cluster_authorization_failed);
}

TEST_F(Rights, the_bit_fields_are_kafkas_less_what_is_denied) {
  EXPECT_EQ(access.operations_on(Resource::topic("a")), 3576);
  EXPECT_EQ(access.operations_on(Resource::group("a")), 3400);
  EXPECT_EQ(access.operations_on(Resource::cluster()), 8096);
  rights.denied = {"read topic a", "describe cluster"};
  EXPECT_EQ(access.operations_on(Resource::topic("a")), 3576 - (1 << 3));
  EXPECT_EQ(access.operations_on(Resource::cluster()), 0);
}

}  // namespace
}  // namespace weir::broker
