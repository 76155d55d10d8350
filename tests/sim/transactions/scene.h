// Scene: what all clients of the workload `transactions` share. It lives in the clients' process.
#pragma once

#include <string>
#include <vector>

#include "api/transaction_values.h"
#include "tests/sim/calls.h"
#include "tests/sim/nemesis.h"
#include "tests/sim/transactions/tally.h"
#include "tests/sim/transactions/verdicts.h"

namespace weir::sim {

struct Scene {
  /// Each topic has so many partitions.
  static constexpr std::uint32_t kPartitions = 2;

  Scene(Cluster& brokers, Nemesis& faults, rt::sim::SimNode& clients, ApplicationTopics ids)
      : cluster(brokers), nemesis(faults), node(clients), topics(ids), history(brokers.checker()) {
    history.set_compacted(topics.balances);
  }

  static PartitionRef partition_of(TopicId topic, std::uint32_t key) {
    return {topic, PartitionIndex(static_cast<std::int32_t>(key % kPartitions))};
  }
  static std::string copiers_of(PartitionRef input) {
    return "copiers-" + std::to_string(input.partition.value);
  }
  std::vector<PartitionRef> partitions() const {
    std::vector<PartitionRef> all;
    for (const TopicId topic : {topics.ledger, topics.balances, topics.lists, topics.copies})
      for (std::uint32_t i = 0; i < kPartitions; ++i) all.push_back(partition_of(topic, i));
    return all;
  }
  /// Draws whether something goes wrong that does so once in so many times.
  bool mishap(std::uint64_t one_in) { return !calm && node.random().below(one_in) == 0; }
  std::uint32_t draw_below(std::uint32_t limit) {
    return static_cast<std::uint32_t>(node.random().below(limit));
  }
  rt::Task<void> pause(Duration min, Duration max) {
    co_await rt::sleep_for(node.loop(), between(node.random(), min, max));
  }
  void report(Violation kind, std::string text) { cluster.checker().report(kind, std::move(text)); }

  Cluster& cluster;
  Nemesis& nemesis;
  rt::sim::SimNode& node;
  ApplicationTopics topics;
  History history;
  Tally tally;
  /// An operator has asked to abort a transaction of each of these pairs.
  std::vector<api::ProducerPair> aborted_by_operator;
  /// The faults are over, and clients make none of their own either.
  bool calm = false;
};

}  // namespace weir::sim
