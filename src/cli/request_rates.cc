#include "cli/request_rates.h"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "engine/limits.h"
#include "engine/produce/flush_plan.h"
#include "engine/sequencer/beat.h"
#include "engine/store_defaults.h"

namespace weir::cli {
namespace {

/// A request that is slower than nineteen of twenty is sent a second time.
constexpr double kAttemptsPerRequest = 1.05;
/// Uploads of one beat end at different times, so the more there are, the more entries they take.
constexpr double kEntriesPerDoubling = 0.2;
/// Merges give way to producers, so they reach only this part of their rate of requests.
constexpr double kPacedShare = 0.8;
/// A flush of a greater load might not fit into an integer.
constexpr double kLoadMax = 1e15;
/// A packer begins another segment at this size.
constexpr double kPackBytes = 16 << 20;
/// A reader that is behind asks for about so much at once.
constexpr double kColdReadBytes = 1 << 20;
/// The log is polled this often by a lone idle broker, by any cluster under load, and in addition
/// by several brokers whose beat is longer than the pause between two polls.
constexpr double kPollsIdle = 0.1;
constexpr double kPollsBusy = 0.6;
constexpr double kPollsBetweenBeats = 1.4;
/// Brokers are taken to have the largest default memory, of which this much is cache.
constexpr double kCacheBytes = 0.3 * (4ull << 30);

double seconds(Duration length) { return std::chrono::duration<double>(length).count(); }

struct Cluster {
  explicit Cluster(const CostLoad& load)
      : brokers(std::max(static_cast<double>(load.brokers), 1.0)),
        zones(std::clamp(static_cast<double>(load.zones), 1.0, brokers)),
        partitions(std::max(static_cast<double>(load.partitions), 1.0)),
        raw(std::min(load.bytes_per_second, kLoadMax)),
        stored(raw * load.stored_share),
        names_zones(load.zones > 0) {
    engine::suit_stores(load.store, load.store, options);
    options.beat.requests_per_second = load.request_budget;
  }

  double brokers;
  /// Each partition is written in each zone, at its leader there.
  double zones;
  double partitions;
  /// These are bytes per second.
  double raw;
  double stored;
  bool names_zones;
  engine::Options options;
};

struct Flushes {
  bool is_inline = false;
  double beat_seconds = 0;
  /// So many entries or segments hold the records of one beat.
  double objects = 1;

  double objects_per_second() const { return objects / beat_seconds; }
};

/// A hash spreads the partitions, so this averages over how many of them a broker may lead.
double segments_per_broker(const Cluster& cluster, double beat_seconds) {
  constexpr double kPartitionsMax = 10'000;
  const double all = std::min(cluster.partitions, kPartitionsMax);
  const auto segments_for = [&](double led) {
    const double flush = std::ceil(cluster.raw * beat_seconds / cluster.zones * led / all);
    const std::size_t segment =
        engine::paid_segment_bytes(static_cast<std::size_t>(flush), cluster.stored / cluster.raw,
                                   cluster.options.segment_bytes);
    return std::ceil(flush / static_cast<double>(segment));
  };
  if (cluster.brokers == cluster.zones) return segments_for(all);
  const double chance = cluster.zones / cluster.brokers;
  double log_probability = all * std::log1p(-chance);
  double mean = 0;
  for (int led = 1; led <= all; ++led) {
    log_probability += std::log((all - led + 1) / led * chance / (1 - chance));
    mean += std::exp(log_probability) * segments_for(led);
  }
  return mean;
}

Flushes flushes_of(const Cluster& cluster) {
  const engine::Options& options = cluster.options;
  const auto beat_with = [&](double uploaders, bool is_inline) {
    return seconds(engine::beat_length(
        options, {cluster.raw, cluster.stored, static_cast<std::size_t>(uploaders)}, is_inline));
  };
  if (engine::travels_inline(options, {cluster.raw, cluster.stored}, true))
    return {.is_inline = true, .beat_seconds = beat_with(0, true)};
  const double packed_beat = beat_with(cluster.zones, false);
  if (cluster.names_zones && cluster.stored * packed_beat / cluster.brokers <
                                 static_cast<double>(options.beat.pack_below_bytes))
    return {.beat_seconds = packed_beat,
            .objects = cluster.zones *
                       std::ceil(cluster.stored * packed_beat / cluster.zones / kPackBytes)};
  const double beat = beat_with(cluster.brokers, false);
  return {.beat_seconds = beat, .objects = cluster.brokers * segments_per_broker(cluster, beat)};
}

double regions_per_object(const Cluster& cluster, const Flushes& flushes) {
  return std::max(cluster.partitions * cluster.zones / flushes.objects, 1.0);
}

/// A broker merges its own partitions, and reads one range for those that lie near each other.
double merge_reads_per_segment(const Cluster& cluster, double regions, double region_bytes) {
  const double own = 1 / cluster.brokers;
  const double near = std::min(regions, std::floor(engine::kMergeGapBytesMax / region_bytes) + 1);
  const double none_near = std::pow(1 - own, near);
  const double ranges = 1 - none_near + own * (regions - near) * none_near;
  // A compressed region cannot be verified without the footer.
  const double footers = cluster.stored < cluster.raw ? none_near - std::pow(1 - own, regions) : 0;
  return cluster.brokers * (ranges + footers);
}

RequestRates merges_of(const Cluster& cluster, const Flushes& flushes, bool has_consumers) {
  const engine::MaintenanceOptions& rules = cluster.options.maintenance;
  const double bytes = flushes.is_inline ? cluster.raw : cluster.stored;
  const double regions = regions_per_object(cluster, flushes);
  const double region_bytes = bytes / flushes.objects_per_second() / regions;
  if (region_bytes >= static_cast<double>(rules.merge_leave_bytes)) return {};
  const double rounds =
      std::min(cluster.brokers, cluster.partitions) / seconds(rules.merge_interval);
  const double segments = cluster.stored / static_cast<double>(rules.merge_segment_bytes);
  const double writes = std::max(rounds, segments + rounds / 2);

  const double unmerged = cluster.raw * seconds(rules.merge_after + rules.merge_interval);
  double reads = 0;
  if (cluster.brokers == 1) {
    if (unmerged > kCacheBytes) reads = merge_reads_per_segment(cluster, regions, region_bytes);
  } else if (flushes.is_inline) {
    // A holder has the entries that it has read for consumers.
    reads = cluster.brokers - (cluster.names_zones && has_consumers ? cluster.zones : 0);
  } else {
    reads = merge_reads_per_segment(cluster, regions, region_bytes);
  }
  const double allowed =
      kPacedShare * cluster.brokers * static_cast<double>(rules.requests_per_second);
  const double wanted = reads * flushes.objects_per_second();
  const double done = std::min(1.0, allowed / (wanted + writes));
  return {.writes = writes * done, .reads = wanted * done, .merges_fall_behind = done < 1};
}

RequestRates idle_rates(const Cluster& cluster) {
  if (cluster.brokers == 1) return {.reads = kPollsIdle};
  const engine::Options& options = cluster.options;
  return {.writes = cluster.brokers / seconds(options.session_timeout / 3),
          .reads = cluster.brokers / seconds(options.tail_check)};
}

}  // namespace

RequestRates request_rates(const CostLoad& load) {
  const Cluster cluster(load);
  if (cluster.raw <= 0) return idle_rates(cluster);
  const Flushes flushes = flushes_of(cluster);
  RequestRates rates = merges_of(cluster, flushes, load.consumers > 0);
  rates.writes += flushes.objects_per_second();
  if (flushes.is_inline)
    rates.crossing_bytes = cluster.raw * (cluster.zones - 1) / cluster.zones;
  else
    rates.writes += (1 + kEntriesPerDoubling * std::log2(std::max(flushes.objects, 1.0))) /
                    flushes.beat_seconds;
  // The zone that wrote an object has its records in memory. Another reads it if a consumer asks.
  const double unwanted =
      std::pow(1 - 1 / cluster.zones, regions_per_object(cluster, flushes) * load.consumers);
  rates.reads += flushes.objects_per_second() * (cluster.zones - 1) * (1 - unwanted);
  rates.reads += kPollsBusy;
  if (cluster.brokers > 1 && flushes.beat_seconds > seconds(cluster.options.poll_busy))
    rates.reads += kPollsBetweenBeats;
  rates.reads += cluster.raw * load.reads_from_store / kColdReadBytes;
  rates.writes *= kAttemptsPerRequest;
  rates.reads *= kAttemptsPerRequest;
  return rates;
}

}  // namespace weir::cli
