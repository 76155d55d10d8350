// How long each API may take, and what its client is told when that time is over.
//
// A request names its own time-out where its API has one. It is taken within bounds: not less than
// `at_least`, because clients that say 0 mean "soon", and not more than `at_most`, because nothing
// may wait for ever. The code on expiry is error_map's for `timed_out` in the API's class.
// Tests: small_parts_test.cc.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/time.h"
#include "broker/error_map.h"

namespace weir::broker {

struct ApiDeadline {
  std::int16_t key;
  Duration at_least;
  Duration at_most;
};

inline constexpr ApiDeadline kDeadlines[] = {
    {0, 100ms, 300s},    // Produce: timeout.ms
    {1, 0ms, 300s},      // Fetch: max.wait.ms
    {2, 1s, 30s},        // ListOffsets: timeout.ms from version 10
    {3, 5s, 10s},        // Metadata: barrier and auto-creation
    {8, 15s, 15s},       // OffsetCommit
    {9, 15s, 15s},       // OffsetFetch
    {10, 5s, 10s},       // FindCoordinator
    {11, 15s, 1h},       // JoinGroup: its session and rebalance time-outs
    {12, 10s, 10s},      // Heartbeat
    {13, 15s, 15s},      // LeaveGroup
    {14, 10min, 10min},  // SyncGroup: ends with the group's phase
    {15, 15s, 15s},      // DescribeGroups
    {16, 15s, 15s},      // ListGroups
    {19, 1s, 120s},      // CreateTopics: timeout.ms
    {20, 1s, 120s},      // DeleteTopics: timeout.ms
    {21, 1s, 120s},      // DeleteRecords: timeout.ms
    {22, 20s, 20s},      // InitProducerId
    {23, 10s, 10s},      // OffsetForLeaderEpoch
    {24, 20s, 20s},      // AddPartitionsToTxn
    {25, 20s, 20s},      // AddOffsetsToTxn
    {26, 20s, 20s},      // EndTxn
    {27, 20s, 20s},      // WriteTxnMarkers
    {28, 15s, 15s},      // TxnOffsetCommit
    {32, 20s, 20s},      // DescribeConfigs
    {33, 20s, 20s},      // AlterConfigs
    {34, 10s, 10s},      // AlterReplicaLogDirs
    {35, 20s, 20s},      // DescribeLogDirs
    {37, 1s, 120s},      // CreatePartitions: timeout.ms
    {43, 1s, 60s},       // ElectLeaders: timeout.ms
    {42, 15s, 15s},      // DeleteGroups
    {44, 20s, 20s},      // IncrementalAlterConfigs
    {45, 1s, 60s},       // AlterPartitionReassignments: timeout.ms
    {47, 15s, 15s},      // OffsetDelete
    {55, 10s, 10s},      // DescribeQuorum
    {57, 1s, 60s},       // UpdateFeatures: timeout.ms
    {60, 10s, 10s},      // DescribeCluster
    {61, 15s, 15s},      // DescribeProducers
    {64, 20s, 20s},      // UnregisterBroker
    {65, 15s, 15s},      // DescribeTransactions
    {66, 15s, 15s},      // ListTransactions
    {68, 20s, 20s},      // ConsumerGroupHeartbeat
    {69, 15s, 15s},      // ConsumerGroupDescribe
    {71, 10s, 10s},      // GetTelemetrySubscriptions
    {72, 10s, 10s},      // PushTelemetry
    {74, 10s, 10s},      // ListConfigResources
    {75, 10s, 10s},      // DescribeTopicPartitions
};

/// An API that is not in the table is treated like an admin API without a time-out of its own.
constexpr ApiDeadline deadline_row(std::int16_t key) {
  for (const ApiDeadline& row : kDeadlines)
    if (row.key == key) return row;
  return {key, 20s, 20s};
}

/// Returns the time at which a request expires. `asked_ms` is the request's own time-out, or -1 if
/// its API has none.
constexpr MonoTime deadline_of(std::int16_t key, MonoTime arrived, std::int64_t asked_ms = -1) {
  const ApiDeadline row = deadline_row(key);
  if (asked_ms < 0) return arrived + row.at_most;
  const std::int64_t most_ms = row.at_most / 1ms;
  return arrived + std::max<Duration>(row.at_least, std::min(asked_ms, most_ms) * 1ms);
}

}  // namespace weir::broker
