// What `weir consume` does with and without a group: the plan, and printing within it.
//
// Tests: commands_test.cc.
#pragma once

#include <optional>
#include <vector>

#include "cli/stream_commands.h"

namespace weir::cli {

/// What the options ask for.
struct ConsumePlan {
  Place from;
  /// Where to stop; if unset, the topic is followed for ever.
  std::optional<Place> to;
  std::vector<PartitionIndex> partitions;
  std::optional<std::int64_t> count;
  RecordPrinter printer;
};

/// An end that no record reaches.
inline constexpr Offset kNoEnd{INT64_MAX};

struct Printed {
  /// Set when enough records are printed, or nobody reads the output any more.
  bool enough = false;
  /// The offset after the last record that was printed, or all that was fetched.
  Offset next;
};
/// Prints what was fetched of one partition below `end`; adds to `count`.
Result<Printed> print_records(Session& session, const ConsumePlan& plan,
                              const client::Fetched& fetched, Offset end, std::int64_t& count);

/// Consumer::poll that says why it waits, and how to get past records that cannot be read.
rt::Task<Result<std::vector<client::Fetched>>> poll_aloud(Session& session,
                                                          client::Consumer& consumer);

/// Consumes as a member of the group that --group names, and commits what it has printed.
rt::Task<Result<void>> consume_in_group(Session& session, const ConsumePlan& plan);

}  // namespace weir::cli
