#include <gtest/gtest.h>

#include "broker/error_map.h"
#include "broker/handlers/handlers.h"
#include "broker/testing/rig.h"
#include "wire/describe_cluster.h"
#include "wire/describe_topic_partitions.h"
#include "wire/find_coordinator.h"
#include "wire/metadata.h"

namespace weir::broker::handlers {
namespace {

using testing::RawClient;
using testing::Rig;
using Request = wire::MetadataRequest;
using Response = wire::MetadataResponse;

Request named(std::vector<std::string> names, bool create = false) {
  Request out{.allow_auto_topic_creation = create};
  for (std::string& name : names) out.topics->push_back({.name = std::move(name)});
  return out;
}

class Metadata : public ::testing::Test {
 protected:
  Rig rig{handler_table()};
  RawClient client = rig.connect();
  std::int16_t error_of(const std::string& name, bool create = false, std::int16_t version = 9) {
    return client.call<Response>(named({name}, create), version).topics.at(0).error_code;
  }
};

TEST_F(Metadata, a_broker_that_is_not_ready_names_others_for_its_own_partitions_only) {
  rig.engine.state.add_topic("t", 20);
  auto partitions = [&] { return client.call<Response>(named({"t"}), 9).topics.at(0).partitions; };
  rig.engine.not_ready = "cannot commit";
  EXPECT_EQ(partitions().at(0).leader_id, 1) << "there is no other";
  rig.engine.state.add_broker(2, "a");
  rig.engine.state.add_broker(3, "b");
  const auto avoiding = partitions();
  rig.engine.not_ready.reset();
  const auto usual = partitions();
  std::size_t own = 0;
  for (std::size_t p = 0; p < usual.size(); ++p) {
    EXPECT_NE(avoiding.at(p).leader_id, 1);
    EXPECT_EQ(avoiding[p].replica_nodes.front(), avoiding[p].leader_id);
    if (usual[p].leader_id == 1)
      ++own;
    else
      EXPECT_EQ(avoiding[p].leader_id, usual[p].leader_id);
  }
  EXPECT_GT(own, 0u);
}

TEST_F(Metadata, names_brokers_topics_and_leaders_in_every_version) {
  const TopicId id = rig.engine.state.add_topic("t", 2);
  for (std::int16_t v = Request::kVersionMin; v <= Request::kVersionMax; ++v) {
    Response response = client.call<Response>(named({"t"}, v < 4), v);
    ASSERT_EQ(response.brokers.size(), 1u);
    EXPECT_EQ(response.brokers[0].host, "broker1");
    EXPECT_EQ(response.brokers[0].port, 9092);
    if (v >= 1) {
      EXPECT_EQ(response.controller_id, 1);
    }
    if (v >= 2) {
      EXPECT_EQ(response.cluster_id, "test-cluster");
    }
    ASSERT_EQ(response.topics.size(), 1u);
    const auto& topic = response.topics[0];
    EXPECT_EQ(topic.error_code, 0);
    EXPECT_EQ(topic.name, "t");
    if (v >= 10) {
      EXPECT_EQ(topic.topic_id, id);
    }
    ASSERT_EQ(topic.partitions.size(), 2u);
    for (const auto& partition : topic.partitions) {
      EXPECT_EQ(partition.leader_id, 1) << "never -1";
      EXPECT_EQ(partition.replica_nodes, partition.isr_nodes);
      if (v >= 7) {
        EXPECT_EQ(partition.leader_epoch, rig.engine.state.placement_epoch().value);
      }
    }
    if (v >= 8) {
      EXPECT_EQ(topic.topic_authorized_operations, INT32_MIN);
    }
  }
}

TEST_F(Metadata, null_means_all_and_empty_means_none) {
  rig.engine.state.add_topic("a", 1);
  rig.engine.state.add_topic("b", 1);
  Request all;
  all.topics.reset();
  EXPECT_EQ(client.call<Response>(all, 9).topics.size(), 2u);
  EXPECT_EQ(client.call<Response>(Request{}, 0).topics.size(), 2u) << "empty was all in version 0";
  EXPECT_EQ(client.call<Response>(Request{}, 9).topics.size(), 0u);
}

TEST_F(Metadata, an_unknown_topic_is_said_after_a_barrier) {
  EXPECT_EQ(error_of("nope"), code(KafkaError::unknown_topic_or_partition));
  EXPECT_EQ(rig.engine.barriers, 1);
}

TEST_F(Metadata, a_barrier_that_fails_is_retriable_and_never_unknown_topic) {
  rig.engine.failure = ErrorCode::timed_out;
  EXPECT_EQ(error_of("nope"), code(KafkaError::leader_not_available));
}

TEST_F(Metadata, creates_topics_with_the_brokers_defaults) {
  rig.engine.state.change_broker_config(NodeId(-1), "num.partitions", std::nullopt);
  EXPECT_EQ(error_of("fresh", true), 0);
  EXPECT_EQ(rig.engine.state.find("fresh")->partitions, 1);
  EXPECT_EQ(error_of("fresh"), 0);
  Response both = client.call<Response>(named({"x1", "x2"}, true), 9);
  EXPECT_EQ(both.topics[0].error_code + both.topics[1].error_code, 0);
}

TEST_F(Metadata, creates_nothing_that_is_not_allowed) {
  EXPECT_EQ(error_of("nope", false), code(KafkaError::unknown_topic_or_partition));
  EXPECT_EQ(error_of("", true), code(KafkaError::invalid_topic_exception));
  EXPECT_EQ(error_of("a b", true), code(KafkaError::invalid_topic_exception));
  EXPECT_EQ(error_of("..", true), code(KafkaError::invalid_topic_exception));
  EXPECT_EQ(error_of(std::string(250, 'x'), true), code(KafkaError::invalid_topic_exception));
  EXPECT_EQ(error_of("__consumer_offsets", true), code(KafkaError::unknown_topic_or_partition));
  rig.engine.state.add_topic("a.b", 1);
  EXPECT_EQ(error_of("a_b", true), code(KafkaError::invalid_topic_exception));
  EXPECT_EQ(rig.engine.state.topic_count(), 1u);
}

TEST(MetadataOptions, auto_creation_can_be_switched_off) {
  Rig rig(handler_table(), {.given = {{"auto.create.topics.enable", "false"}}});
  auto client = rig.connect();
  Response response = client.call<Response>(named({"nope"}, true), 9);
  EXPECT_EQ(response.topics[0].error_code, code(KafkaError::unknown_topic_or_partition));
}

TEST(MetadataOptions, num_partitions_given_at_the_start_counts) {
  Rig rig(handler_table(),
          {.given = {{"num.partitions", "7"}, {"default.replication.factor", "2"}}});
  auto client = rig.connect();
  Response response = client.call<Response>(named({"n"}, true), 9);
  EXPECT_EQ(response.topics[0].partitions.size(), 7u);
  EXPECT_EQ(response.topics[0].partitions[0].replica_nodes.size(), 2u);
}

TEST_F(Metadata, topics_by_id_and_unknown_ids) {
  const TopicId id = rig.engine.state.add_topic("t", 1);
  Request request;
  request.topics->push_back({.topic_id = id, .name = std::nullopt});
  TopicId other = id;
  other.bytes[4] = 0x55;
  request.topics->push_back({.topic_id = other, .name = std::nullopt});
  Response response = client.call<Response>(request, 12);
  EXPECT_EQ(response.topics[0].name, "t");
  EXPECT_EQ(response.topics[1].error_code, code(KafkaError::unknown_topic_id));
  EXPECT_FALSE(response.topics[1].name.has_value());
}

TEST_F(Metadata, a_topic_named_twice_is_answered_once) {
  rig.engine.state.add_topic("t", 1);
  EXPECT_EQ(client.call<Response>(named({"t", "t"}), 9).topics.size(), 1u);
}

TEST_F(Metadata, leaders_are_in_the_zone_of_the_client) {
  rig.engine.state.add_broker(2, "a");
  rig.engine.state.add_broker(3, "b");
  rig.engine.state.add_topic("t", 20);
  const auto leaders = [&](const std::string& client_id) {
    auto other = rig.connect();
    other.client_id = client_id;
    std::set<std::int32_t> out;
    for (const auto& p : other.call<Response>(named({"t"}), 9).topics[0].partitions)
      out.insert(p.leader_id);
    return out;
  };
  EXPECT_EQ(leaders("app,zone=a"), (std::set<std::int32_t>{2}));
  EXPECT_EQ(leaders("ws_az=b"), (std::set<std::int32_t>{3}));
  EXPECT_GT(leaders("plain").size(), 1u);
  EXPECT_GT(leaders("zone=nowhere").size(), 1u) << "a hint never fails a request";
  Response response = client.call<Response>(named({"t"}), 9);
  EXPECT_EQ(response.brokers[1].rack, "a");
}

TEST_F(Metadata, the_replication_factor_asked_for_is_reported) {
  rig.engine.state.add_topic("t", 1);
  rig.engine.state.find("t")->replication_factor = 3;
  Response response = client.call<Response>(named({"t"}), 9);
  EXPECT_EQ(response.topics[0].partitions[0].replica_nodes.size(), 3u);
  EXPECT_EQ(response.topics[0].partitions[0].isr_nodes.size(), 3u);
}

TEST_F(Metadata, describe_cluster_shows_racks_and_the_controller_is_the_answering_broker) {
  rig.engine.state.add_broker(2, "a");
  auto response = client.call<wire::DescribeClusterResponse>(wire::DescribeClusterRequest{}, 1);
  EXPECT_EQ(response.controller_id, 1);
  ASSERT_EQ(response.brokers.size(), 2u);
  EXPECT_EQ(response.brokers[1].rack, "a");
  response = client.call<wire::DescribeClusterResponse>(
      wire::DescribeClusterRequest{.endpoint_type = 2}, 1);
  EXPECT_EQ(response.error_code, code(KafkaError::mismatched_endpoint_type));
}

TEST_F(Metadata, find_coordinator_for_many_keys_for_one_and_for_an_unknown_type) {
  auto response = client.call<wire::FindCoordinatorResponse>(
      wire::FindCoordinatorRequest{.coordinator_keys = {"a", "b"}}, 4);
  ASSERT_EQ(response.coordinators.size(), 2u);
  EXPECT_EQ(response.coordinators[1].key, "b");
  EXPECT_EQ(response.coordinators[1].node_id, 1);
  EXPECT_EQ(response.coordinators[1].host, "broker1");
  auto old =
      client.call<wire::FindCoordinatorResponse>(wire::FindCoordinatorRequest{.key = "g"}, 0);
  EXPECT_EQ(old.error_code, 0);
  EXPECT_EQ(old.port, 9092);
  auto bad = client.call<wire::FindCoordinatorResponse>(
      wire::FindCoordinatorRequest{.key_type = 9, .coordinator_keys = {"a"}}, 4);
  EXPECT_EQ(bad.coordinators[0].error_code, code(KafkaError::invalid_request));
}

TEST_F(Metadata, find_coordinator_ends_every_transactional_client_of_an_engine_without_them) {
  const auto find = [&](std::int16_t version) {
    const auto answer = client.call<wire::FindCoordinatorResponse>(
        wire::FindCoordinatorRequest{.key = "x", .key_type = 1}, version);
    EXPECT_EQ(answer.error_message, "This kind of cluster has no transactions.");
    return answer.error_code;
  };
  EXPECT_EQ(find(2), code(KafkaError::transactional_id_authorization_failed));
  EXPECT_EQ(find(3), code(KafkaError::unsupported_version));
}

TEST_F(Metadata, describe_topic_partitions_pages_with_a_cursor) {
  rig.engine.state.add_topic("a", 3);
  rig.engine.state.add_topic("b", 3);
  wire::DescribeTopicPartitionsRequest request{.response_partition_limit = 2};
  std::vector<std::string> seen;
  for (int pages = 0; pages < 10; ++pages) {
    auto response = client.call<wire::DescribeTopicPartitionsResponse>(request, 0);
    for (const auto& topic : response.topics)
      for (const auto& p : topic.partitions)
        seen.push_back(*topic.name + std::to_string(p.partition_index));
    if (!response.next_cursor) break;
    request.cursor = {.topic_name = response.next_cursor->topic_name,
                      .partition_index = response.next_cursor->partition_index};
  }
  EXPECT_EQ(seen, (std::vector<std::string>{"a0", "a1", "a2", "b0", "b1", "b2"}));
  auto unknown = client.call<wire::DescribeTopicPartitionsResponse>(
      wire::DescribeTopicPartitionsRequest{.topics = {{.name = "zz"}}}, 0);
  EXPECT_EQ(unknown.topics[0].error_code, code(KafkaError::unknown_topic_or_partition));
}

TEST_F(Metadata, authorized_operations_are_those_of_a_kafka_without_authorizer) {
  rig.engine.state.add_topic("t", 1);
  Request request = named({"t"});
  EXPECT_EQ(client.call<Response>(request, 9).topics.at(0).topic_authorized_operations, INT32_MIN);
  request.include_cluster_authorized_operations = true;
  request.include_topic_authorized_operations = true;
  const Response response = client.call<Response>(request, 9);
  EXPECT_EQ(response.topics.at(0).topic_authorized_operations, 3576);
  EXPECT_EQ(response.cluster_authorized_operations, 8096);
  const auto cluster = client.call<wire::DescribeClusterResponse>(
      wire::DescribeClusterRequest{.include_cluster_authorized_operations = true}, 1);
  EXPECT_EQ(cluster.cluster_authorized_operations, 8096);
  const auto page =
      client.call<wire::DescribeTopicPartitionsResponse>(wire::DescribeTopicPartitionsRequest{}, 0);
  EXPECT_EQ(page.topics.at(0).topic_authorized_operations, 3576);
}

TEST_F(Metadata, a_cursor_before_the_first_partition_is_invalid) {
  rig.engine.state.add_topic("t", 1);
  wire::DescribeTopicPartitionsRequest request{.topics = {{.name = "t"}}};
  request.cursor = {.topic_name = "t", .partition_index = -1};
  EXPECT_EQ(client.call<wire::DescribeTopicPartitionsResponse>(request, 0).topics.at(0).error_code,
            code(KafkaError::invalid_request));
}

TEST_F(Metadata, a_share_key_names_group_topic_id_and_partition) {
  const auto find = [&](std::string key) {
    const wire::FindCoordinatorRequest request{.key_type = 2, .coordinator_keys = {std::move(key)}};
    return client.call<wire::FindCoordinatorResponse>(request, 6).coordinators.at(0).error_code;
  };
  const std::string id(22, 'A');
  EXPECT_EQ(find("a:b:" + id + ":3"), 0);
  for (const std::string& bad : {id, ":" + id + ":3", "g:" + id + ":x", "g:" + id + "A:3"})
    EXPECT_EQ(find(bad), code(KafkaError::invalid_request)) << bad;
}

}  // namespace
}  // namespace weir::broker::handlers
