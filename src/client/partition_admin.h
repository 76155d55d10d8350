// Many partitions at once, as an operator sees them: where they begin and end, what they take.
//
// Each leader gets one request for all its partitions, and transient errors are retried until the
// deadline. Partitions that do not exist, or no longer, are left out of the results. The cluster
// outlives the calls.
//
// Tests: cli/commands_test.cc, tests/e2e/test_operator_commands.py.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "client/consumer.h"

namespace weir::client {

struct OffsetRange {
  Offset start;
  Offset end;

  /// The number of records, including those that compaction has removed.
  std::int64_t records() const { return end.value - start.value; }
};

using OffsetRanges = std::map<TopicPartition, OffsetRange>;
using PartitionNumbers = std::map<TopicPartition, std::int64_t>;

std::vector<TopicPartition> partitions_of(const TopicMetadata& topic);

rt::Task<Result<OffsetRanges>> offset_ranges(Cluster& cluster,
                                             std::vector<TopicPartition> partitions,
                                             MonoTime deadline);

/// Bytes of record batches, as the leader has them.
rt::Task<Result<PartitionNumbers>> partition_bytes(Cluster& cluster,
                                                   std::vector<TopicPartition> partitions,
                                                   MonoTime deadline);

/// Maps a partition and a producer to the first offset that its open transaction has there.
using OpenWrites = std::map<std::pair<TopicPartition, ProducerId>, Offset>;
rt::Task<Result<OpenWrites>> open_writes(Cluster& cluster, std::vector<TopicPartition> partitions,
                                         MonoTime deadline);

/// Deletes the records before the given offsets, and gives the new starts. After an error some
/// partitions may have been done.
rt::Task<Result<PartitionNumbers>> delete_records(Cluster& cluster, PartitionNumbers before,
                                                  MonoTime deadline);

}  // namespace weir::client
