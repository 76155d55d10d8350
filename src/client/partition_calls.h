// ListOffsets, Fetch and Produce for many partitions, with an outcome for each of them.
//
// These calls make one attempt, with one request to each leader, side by side. A partition in
// trouble does not hold up the others, and the caller decides what to repeat. A partition is named
// at most once, and the outcomes come in the order of the questions. The cluster outlives the
// calls.
//
// Tests: mirror/mirror_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/consumer.h"

namespace weir::client {

struct PartitionFault {
  Error error;
  /// Kafka's code, or 0 if the request as a whole failed.
  std::int16_t code = 0;
  /// Whether the same request may succeed later.
  bool passing = false;
};

template <class T>
using PartitionOutcomes = std::vector<std::expected<T, PartitionFault>>;

/// Gives "orders partition 3".
std::string to_string(const TopicPartition& at);

enum class Edge : std::uint8_t {
  start,
  /// The first offset of the oldest open transaction, or the end if there is none.
  stable_end,
  end,
};
rt::Task<PartitionOutcomes<Offset>> list_edges(Cluster& cluster,
                                               std::vector<TopicPartition> partitions, Edge edge);

struct FetchFrom {
  TopicPartition at;
  Offset offset;
};
/// Earlier partitions are served first, and `options.bytes_max` is shared between the leaders. With
/// `read_committed`, `Fetched::high_watermark` is the stable end, and no batch of an open
/// transaction is handed out, even if the broker sent it.
rt::Task<PartitionOutcomes<Fetched>> fetch_from(Cluster& cluster, std::vector<FetchFrom> places,
                                                ConsumerOptions options);

struct BatchFor {
  TopicPartition at;
  SharedBytes batch;
};
/// Produces with acks=all, and returns the offset of each batch. Calls that are started one after
/// the other reach a leader in that order, if its connection is open.
rt::Task<PartitionOutcomes<Offset>> produce_batches(Cluster& cluster,
                                                    std::vector<BatchFor> batches);

}  // namespace weir::client
