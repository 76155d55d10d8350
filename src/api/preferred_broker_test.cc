// The winners that are written down here are a contract with the brokers of earlier releases.
#include "api/preferred_broker.h"

#include <gtest/gtest.h>

#include <vector>

namespace weir::api {
namespace {

/// Nodes 1 and 2 are in zone "a", nodes 3 to 5 in zone "b".
std::vector<BrokerInfo> five_brokers() {
  std::vector<BrokerInfo> out;
  for (int node = 1; node <= 5; ++node) {
    out.push_back({.node_id = NodeId(node), .zone = node <= 2 ? "a" : "b"});
    out.back().incarnation.bytes.fill(static_cast<std::uint8_t>(node));
  }
  return out;
}

/// Returns the node ids that `choose` gives for sixteen partitions, one digit each.
template <class Choose>
std::string winners(Choose choose) {
  TopicId topic;
  for (std::size_t i = 0; i < topic.bytes.size(); ++i)
    topic.bytes[i] = static_cast<std::uint8_t>(i);
  std::string out;
  for (int i = 0; i < 16; ++i)
    out += std::to_string(choose(PartitionRef{topic, PartitionIndex(i * 5'001)}).node_id.value);
  return out;
}

std::string leaders(const std::optional<std::string>& zone) {
  return winners([&](PartitionRef at) { return leader_of(five_brokers(), at, zone); });
}

TEST(PreferredBroker, of_a_name_never_changes) {
  std::string nodes;
  for (std::string_view key : {"snapshot", "truncation", "", "orders", "billing", "g1", "g2", "g3"})
    nodes += std::to_string(preferred_broker(five_brokers(), as_bytes(key))->node_id.value);
  EXPECT_EQ(nodes, "11445522");
}

TEST(PreferredBroker, of_a_partition_never_changes) {
  const auto choose = [](PartitionRef at) {
    return *preferred_broker(five_brokers(), partition_key(at));
  };
  EXPECT_EQ(winners(choose), "4554135315234334");
}

TEST(LeaderOf, a_partition_never_changes) {
  EXPECT_EQ(leaders(std::nullopt), "2143515331551433");
  EXPECT_EQ(leaders("a"), "2111212121221221");
  EXPECT_EQ(leaders("nowhere"), leaders(std::nullopt));
}

TEST(PreferredBroker, must_be_registered_but_can_tell_whether_it_would_win) {
  const Bytes key = as_bytes("snapshot");
  const std::vector<BrokerInfo> all = five_brokers();
  for (const BrokerInfo& self : all) {
    const bool wins = &self == preferred_broker(all, key);
    EXPECT_EQ(is_preferred(all, self.incarnation, key), wins);
    EXPECT_EQ(would_be_preferred(all, self.incarnation, key), wins);
    std::vector<BrokerInfo> others = all;
    std::erase_if(others, [&](const BrokerInfo& other) { return other.node_id == self.node_id; });
    EXPECT_FALSE(is_preferred(others, self.incarnation, key));
    EXPECT_EQ(would_be_preferred(others, self.incarnation, key), wins);
  }
}

TEST(PreferredBroker, does_not_exist_in_an_empty_cluster) {
  EXPECT_EQ(preferred_broker({}, as_bytes("key")), nullptr);
  EXPECT_FALSE(is_preferred({}, Incarnation(), as_bytes("key")));
  EXPECT_TRUE(would_be_preferred({}, Incarnation(), as_bytes("key")));
}

}  // namespace
}  // namespace weir::api
