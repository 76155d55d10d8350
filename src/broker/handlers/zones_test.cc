// How clients are led to the brokers of their zone. This broker is node 1, and has no zone in the
// catalog; nodes 2 and 3 are in zone b, and node 4 is in zone c.
#include <gtest/gtest.h>

#include <set>

#include "broker/handlers/handlers.h"
#include "broker/testing/batches.h"
#include "broker/testing/rig.h"
#include "broker/zones/zone_map.h"
#include "wire/api_versions.h"
#include "wire/fetch.h"
#include "wire/metadata.h"
#include "wire/produce.h"

namespace weir::broker::handlers {
namespace {

using testing::RawClient;
using testing::Rig;
using Nodes = std::set<std::int32_t>;
using Row = wire::FetchResponse::PartitionData;

constexpr std::int32_t kPartitions = 20;

class Zones : public ::testing::Test {
 protected:
  Zones() {
    rig_.engine.state.add_broker(2, "b");
    rig_.engine.state.add_broker(3, "b");
    rig_.engine.state.add_broker(4, "c");
    rig_.engine.state.add_topic("t", kPartitions);
  }

  RawClient connect(std::string client_id = "app") {
    RawClient client = rig_.connect();
    client.client_id = std::move(client_id);
    return client;
  }
  static auto partitions(RawClient& client) {
    wire::MetadataRequest request;
    request.topics->push_back({.name = "t"});
    return client.call<wire::MetadataResponse>(request, 9).topics.at(0).partitions;
  }
  Nodes leaders(std::string client_id) {
    RawClient client = connect(std::move(client_id));
    Nodes out;
    for (const auto& partition : partitions(client)) out.insert(partition.leader_id);
    return out;
  }
  void produce(std::string client_id) {
    wire::ProduceRequest request{.acks = -1, .timeout_ms = 10'000};
    request.topic_data.push_back({.name = "t"});
    request.topic_data[0].partition_data.push_back({0, BytesChain(testing::make_batch())});
    connect(std::move(client_id)).call<wire::ProduceResponse>(request, 9);
  }
  static Row fetch(RawClient& client, std::string rack, std::int64_t offset = 0,
                   std::int32_t partition = 0) {
    wire::FetchRequest request{.max_wait_ms = 300'000, .min_bytes = 1, .max_bytes = 1 << 20};
    request.rack_id = std::move(rack);
    request.topics.push_back({.topic = "t"});
    request.topics[0].partitions.push_back(
        {.partition = partition, .fetch_offset = offset, .partition_max_bytes = 1 << 20});
    return client.call<wire::FetchResponse>(request, 12).responses.at(0).partitions.at(0);
  }
  std::uint64_t counted(std::string_view name, std::string_view labels) {
    return rig_.metrics.counter(name, "", labels).value();
  }

  ZoneMap map_;
  Rig rig_{handler_table(), {.complete = [this](BrokerParts& parts) {
             parts.zone = "a";
             parts.zone_map = &map_;
           }}};
};

TEST_F(Zones, a_listener_gives_its_zone_to_clients_that_name_none) {
  map_.add_listener("plain", "b");
  EXPECT_EQ(leaders("app"), (Nodes{2, 3}));
  EXPECT_EQ(leaders("app,zone=c"), (Nodes{4}));
}

TEST_F(Zones, a_rack_is_sent_at_once_to_the_leader_of_its_zone) {
  produce("app");
  RawClient hinted = connect("zone=b");
  RawClient client = connect();
  const Row row = fetch(client, "b", 1);
  EXPECT_EQ(row.error_code, 0);
  EXPECT_EQ(row.preferred_read_replica, partitions(hinted)[0].leader_id);
  EXPECT_EQ(row.high_watermark, 1);
}

TEST_F(Zones, a_client_that_does_not_follow_is_served_and_told_again_later) {
  produce("app");
  RawClient client = connect();
  EXPECT_TRUE(fetch(client, "c").records.value_or(BytesChain()).empty());
  const Row again = fetch(client, "c");
  EXPECT_EQ(again.preferred_read_replica, -1);
  EXPECT_FALSE(again.records.value_or(BytesChain()).empty());
  EXPECT_EQ(fetch(client, "c", 0, 1).preferred_read_replica, 4);
  rig_.world.run_for(kRedirectPeriod);
  EXPECT_EQ(fetch(client, "c").preferred_read_replica, 4);
}

TEST_F(Zones, nobody_is_sent_on_without_need) {
  produce("app");
  RawClient client = connect();
  EXPECT_EQ(fetch(client, "nowhere").preferred_read_replica, -1);
  EXPECT_EQ(fetch(client, "c", 99).error_code, code(KafkaError::offset_out_of_range));
  RawClient hinted = connect("zone=a");
  EXPECT_EQ(fetch(hinted, "c").preferred_read_replica, -1);
  rig_.engine.state.share_identity();
  EXPECT_EQ(fetch(client, "c").preferred_read_replica, -1);
}

TEST_F(Zones, a_rack_overrides_the_listener_only_if_it_has_brokers) {
  map_.add_listener("plain", "a");
  produce("zone=b");
  RawClient client = connect();
  fetch(client, "nowhere");
  EXPECT_EQ(counted("weir_zone_requests_total", R"(outcome="hit")"), 1U);
  EXPECT_EQ(fetch(client, "c").preferred_read_replica, 4);
}

TEST_F(Zones, only_the_java_client_is_told_more_replicas_than_were_asked_for) {
  RawClient of_b = connect("zone=b");
  const auto in_b = partitions(of_b);
  RawClient client = connect();
  EXPECT_EQ(partitions(client)[0].replica_nodes.size(), 1U);
  client.call<wire::ApiVersionsResponse>(
      wire::ApiVersionsRequest{.client_software_name = "apache-kafka-java",
                               .client_software_version = "4"},
      3);
  for (const auto& partition : partitions(client)) {
    const Nodes replicas(partition.replica_nodes.begin(), partition.replica_nodes.end());
    EXPECT_EQ(replicas.size(), 3U);
    EXPECT_EQ(partition.replica_nodes[0], partition.leader_id);
    EXPECT_TRUE(replicas.contains(4));
    EXPECT_TRUE(
        replicas.contains(in_b.at(static_cast<std::size_t>(partition.partition_index)).leader_id));
  }
  client.client_id = "zone=b";
  EXPECT_EQ(partitions(client)[0].replica_nodes.size(), 1U);
}

TEST_F(Zones, requests_and_bytes_are_counted_by_outcome) {
  for (const char* id : {"zone=a", "zone=b", "zone=x", "app"}) produce(id);
  const std::uint64_t one =
      counted("weir_zone_bytes_total", R"(direction="produced",outcome="hit")");
  EXPECT_GT(one, testing::make_batch().size());
  for (const std::string outcome : {"hit", "miss", "unknown", "none"})
    EXPECT_EQ(counted("weir_zone_requests_total", "outcome=\"" + outcome + "\""), 1U) << outcome;
  EXPECT_EQ(counted("weir_zone_crossed_bytes_total", R"(direction="produced")"), 2 * one);
  RawClient far = connect("zone=c");
  const std::size_t fetched = fetch(far, "").records.value_or(BytesChain()).size();
  EXPECT_GT(fetched, 0U);
  EXPECT_EQ(counted("weir_zone_crossed_bytes_total", R"(direction="fetched")"), fetched);
}

TEST_F(Zones, unknown_zones_make_one_warning_and_no_series) {
  for (int i = 0; i < 10; ++i) produce("zone=typo" + std::to_string(i));
  EXPECT_EQ(rig_.log.count("client_zone_unknown"), 1U);
  EXPECT_EQ(rig_.log.count("zone=typo0 from=client.id client=client zones_of_brokers=b,c"), 1U);
  EXPECT_FALSE(rig_.metrics.render().contains("typo"));
}

}  // namespace
}  // namespace weir::broker::handlers
