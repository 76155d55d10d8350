// Tally: how often the workload has reached each case that it is made for. Seeds that never reach a
// case say nothing about it.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/metrics.h"

namespace weir::sim {

enum class Reached : std::uint8_t {
  commits,
  aborts,
  fencings,          // an instance learnt that it had lost its id or its place in the group
  time_outs,         // a client learnt that a broker had ended its transaction
  operator_aborts,   // the same, on behalf of an operator
  unknown_outcomes,  // a commit was asked for, and its outcome never told
  look_agains,       // a broker made a command anew, by its metrics
  repeated_ends,     // an end was sent again, after no answer or a failure
  late_reads,        // a broker read a request that its client had given up
  protocol_changes,
  ambushes,          // a fault hit a broker just as a request of a transaction reached it
  aborted_batches,   // a consumer dropped a batch by the list of aborted transactions
  gaps,              // a consumer found that a merge or a compaction had taken records out
  unstable_offsets,  // a copier had to wait for the offsets of an open transaction
  count,
};

class Tally {
 public:
  void add(Reached what) { ++counts_[static_cast<std::size_t>(what)]; }
  /// Adds the counts of one process.
  void add(Metrics& metrics);
  /// Adds the counts that `report` holds as `text` has rendered them, if it does.
  void add(std::string_view report);
  void add(const Tally& other);
  /// Names the cases that were never reached; the result may be empty.
  std::string missing() const;
  /// Renders one line.
  std::string text() const;

  friend bool operator==(const Tally&, const Tally&) = default;

  static constexpr auto kCases = static_cast<std::size_t>(Reached::count);

 private:
  std::array<std::uint64_t, kCases> counts_{};
};

}  // namespace weir::sim
