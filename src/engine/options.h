// What a person or a test can set about an engine. Values are already validated by `app`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "base/ids.h"
#include "base/time.h"

namespace weir::engine {

/// Brokers of one cluster may be given different graces. None removes an entry sooner than this
/// after the floor passed it, and none relies on more.
inline constexpr Duration kLogGraceMin = 1min;

/// What keeps a cluster small and fast while it runs.
struct MaintenanceOptions {
  bool enabled = true;

  Duration retention_check = 5min;
  /// The cluster is told the time this often: while records arrive, and while none do.
  Duration clock_interval = 1min;
  Duration clock_interval_idle = 30min;

  /// Producers that wrote nothing for so long are forgotten, unless `producer.id.expiration.ms` is
  /// set for the whole cluster; how often that is checked.
  Duration producer_expiration = 24h;
  Duration producer_expiration_check = 10min;
  /// Transactional ids that have not changed for so long are forgotten; how often that is checked.
  Duration transactional_id_expiration = 168h;
  Duration transactional_id_expiration_check = 1h;

  Duration merge_interval = 20s;
  /// Spans younger than this are left alone, unless the log is to be truncated past them.
  Duration merge_after = 1min;
  /// Spans of a partition that make a merge worth it.
  std::size_t merge_spans_min = 8;
  /// Larger regions stay where they are.
  std::size_t merge_leave_bytes = 1u << 20;
  /// A merge makes regions, and segments that hold many of them, of about these sizes.
  std::size_t merge_region_bytes = 4u << 20;
  std::size_t merge_segment_bytes = 64u << 20;
  /// Sources that one pass of a merge holds in memory. Where many partitions share each segment of
  /// flushes, every pass reads all of these segments, so few large passes save requests.
  std::size_t merge_pass_bytes = 128u << 20;
  /// What a pass may hold beyond that, as far as the cache can spare it.
  std::size_t merge_borrow_bytes = 0;
  /// A segment at least this large is rewritten when more than half of it is dead.
  std::size_t rewrite_bytes_min = 4u << 20;

  Duration compaction_interval = 15s;
  /// Whether compaction leaves young flushes to a merge first, which saves requests.
  bool merge_before_compaction = true;
  /// The table of keys may take this much while one partition is compacted.
  std::size_t compaction_memory_bytes = 128u << 20;
  /// A compaction holds three such pieces: sources, the run that it makes, and results to be
  /// written.
  std::size_t compaction_piece_bytes = 64u << 20;
  /// Dirty bytes that make a run by ratio worth it.
  std::uint64_t compaction_dirty_bytes_min = 1u << 20;

  Duration horizon_interval = 10min;
  Duration deletion_delay = 10min;
  Duration deletion_interval = 10s;
  Duration orphans_interval = 24h;

  /// A cycle of the scrubber begins at most this often.
  Duration scrub_interval = 168h;
  Duration scrub_pause = 1min;
  std::uint64_t scrub_bytes_per_second = 4u << 20;

  /// Truncation pauses this long after a round that failed, and no longer after any other.
  Duration truncate_interval = 30s;
  /// Entries that make a higher floor worth it, unless they hold records that have ended.
  std::uint64_t truncate_entries_min = 1'000;
  /// How long this broker leaves an entry below the floor.
  Duration log_grace = 1h;
  /// How long it expects the others to leave one, if that is less. 0: no clock is trusted, and
  /// every result is confirmed by reading the floor.
  Duration log_grace_trusted = kLogGraceMin;

  /// All jobs of this broker together stay within these rates.
  std::uint64_t requests_per_second = 50;
  std::uint64_t bytes_per_second = 256u << 20;
};

/// The beat of brokers that share one lasts at most this long, unless an option demands more.
inline constexpr Duration kSharedBeatMax = 285ms;
/// A budget that somebody asked for makes a beat last at most this long.
inline constexpr Duration kBudgetBeatMax = 5s;

/// How writes are paced where the store charges for them (sequencer/beat.h).
struct BeatOptions {
  /// Without a beat nothing waits, and each broker writes for itself.
  bool on = false;
  /// Entries cost money, as segments do.
  bool entries_cost = true;
  /// On a fast log, a beat whose records travel inline lasts this long.
  std::optional<Duration> inline_length = std::nullopt;
  /// An entry waits at most this long for the records of other brokers.
  Duration gathering = 80ms;
  /// Flushes of a smaller stored size are uploaded by the packer of the zone.
  std::size_t pack_below_bytes = 2u << 20;
  /// The beat keeps the writes of the cluster within this budget, unless it is 0.
  double requests_per_second = 0;
};

struct Options {
  /// A new cluster gets this id, and an existing one must have it. If it is empty, a new cluster
  /// gets a random id and any existing one is accepted.
  std::string cluster_id;
  /// A cluster that this broker founds begins at this feature level.
  FeatureLevel feature_level{2};
  /// A cluster that this broker founds checks rights from its first entry on.
  bool found_with_rights = false;
  std::optional<NodeId> node_id;
  std::optional<std::string> zone;
  bool shared_identity = false;
  std::vector<api::BrokerEndpoint> endpoints;
  std::string software_version;
  Duration session_timeout = 9s;

  /// A flush is cut `min` after its first batch, or `max` after it while others are under way.
  /// Where there is a beat, these two bound its length instead.
  Duration flush_interval_min = 0ms;
  Duration flush_interval_max = 5ms;
  std::size_t segment_bytes = 8u << 20;
  /// Flushes up to this size travel inside the log entry.
  std::size_t inline_bytes = 1u << 20;
  /// Objects of flushes under way at once.
  std::size_t flights_max = 4;
  BeatOptions beat;
  /// A create starts no earlier than this after the start of the previous one.
  Duration commit_gap = 0ms;

  /// The pause between two looks for other brokers' entries: while requests are parked, while none
  /// are, and while this broker is alone.
  Duration poll_busy = 100ms;
  Duration poll_quiet = 1s;
  Duration poll_alone = 5s;
  /// A broker with peers and no active clients pauses this long, or else `poll_quiet`.
  std::optional<Duration> poll_idle;
  /// How often the last folded entry is looked at, to notice a store that was rolled back.
  Duration tail_check = 5s;

  /// Offsets of groups without members are kept this long, and checked for expiry this often.
  Duration offsets_retention = 168h;
  Duration offsets_retention_check = 10min;

  std::uint64_t snapshot_entries = 1'000;
  std::uint64_t snapshot_log_bytes = 64ull << 20;
  Duration snapshot_interval_min = 1min;

  MaintenanceOptions maintenance;
};

inline Duration beat_length_max(const Options& options) {
  return options.beat.requests_per_second > 0 && options.flush_interval_max < kBudgetBeatMax
             ? kBudgetBeatMax
             : options.flush_interval_max;
}

}  // namespace weir::engine
