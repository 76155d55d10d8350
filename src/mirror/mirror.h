// The mirror: copies topics, offsets of groups and ACLs from one cluster to another.
//
// README.md explains how. Both clusters live on one loop, and they and the observer outlive the
// task. Passing faults are retried; a partition that cannot go on is stopped alone.
//
// Tests: mirror_test.cc, tests/migrate.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/cluster.h"
#include "mirror/selection.h"

namespace weir::mirror {

struct MirrorOptions {
  /// This names the journal.
  std::string name = "main";
  Selection topics = {};
  /// Without a selection, no offsets are copied.
  std::optional<Selection> groups = Selection();
  bool rights = true;
  /// Accepts the records of others that a partition of the target holds at the start.
  bool append = false;
  /// Ends when everything is copied that the source held at the start.
  bool until_caught_up = false;
  /// The target may delete copied records that the source still holds. Otherwise that gets a note,
  /// and with `until_caught_up` it is a failure.
  bool allow_deleted = false;
  /// With `until_caught_up`, the mirror gives up when faults have held it up for this long.
  std::optional<Duration> patience = {};
};

struct MirrorStatus {
  std::size_t topics = 0;
  std::size_t partitions = 0;
  /// These count what this run has copied; the bytes are those sent.
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  /// The offsets of the source that are still to be read, and the partition with most of them.
  std::uint64_t lag = 0;
  std::string furthest_behind = {};
  /// The offsets that the source deleted before they were read.
  std::uint64_t overtaken = 0;
  /// The groups whose offsets on the target follow the source.
  std::size_t groups = 0;
  /// The partitions, topics, groups and ACLs that could not be copied. Each had a note.
  std::size_t failures = 0;

  friend bool operator==(const MirrorStatus&, const MirrorStatus&) = default;
};

class MirrorObserver {
 public:
  virtual ~MirrorObserver() = default;
  /// Tells what a person should know. The sentence may quote a cluster.
  virtual void note(const std::string& sentence) = 0;
  /// This is called every few seconds.
  virtual void report(const MirrorStatus& status) = 0;
  /// Once this is true, the mirror ends after the round that is under way.
  virtual bool wants_stop() const = 0;
};

struct ClusterPair {
  client::Cluster& source;
  client::Cluster& target;
};

/// Errors: precondition (another mirror has taken over), not_found (with `until_caught_up`, the
/// selection or a part of it fits no topic), invalid_argument (the sides are one cluster),
/// cancelled, and what a cluster refuses for good (see side.h).
rt::Task<Result<MirrorStatus>> run_mirror(ClusterPair clusters, MirrorOptions options,
                                          MirrorObserver& observer, rt::Random& random);

}  // namespace weir::mirror
