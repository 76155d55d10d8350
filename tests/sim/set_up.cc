#include "tests/sim/set_up.h"

#include "engine/store_defaults.h"
#include "objstore/limits.h"
#include "objstore/s3/limits.h"
#include "state/limits.h"
#include "tests/sim/maintenance.h"

namespace weir::sim {

namespace {

/// The limits that the program chooses for a directory and for S3 (app/engine_options.cc).
engine::Options production_limits(Backend backend) {
  engine::Options engine;
  engine::MaintenanceOptions& jobs = engine.maintenance;
  jobs.log_grace = engine::kLogGraceMin;
  jobs.log_grace_trusted = 0s;
  if (backend == Backend::files) {
    jobs.requests_per_second = 100'000;
    jobs.horizon_interval = jobs.deletion_delay = jobs.merge_interval = 10s;
    jobs.merge_before_compaction = false;
    jobs.clock_interval_idle = 1min;
    return engine;
  }
  engine::suit_stores(objstore::StoreKind::s3, objstore::StoreKind::s3, engine);
  return engine;
}

/// Every job acts many times within one fault, and leaves most of a run's cost to the clients.
engine::MaintenanceOptions draw_brisk_maintenance(rt::Random& random) {
  engine::MaintenanceOptions jobs = draw_maintenance(random);
  jobs.retention_check = jobs.deletion_interval = 2s;
  jobs.clock_interval = jobs.merge_interval = jobs.truncate_interval = 3s;
  jobs.compaction_interval = 5s;
  jobs.clock_interval_idle = jobs.orphans_interval = 10s;
  jobs.horizon_interval = pick<Duration>(random, {2s, 10s});
  return jobs;
}

void draw_weather(ClusterOptions& cluster, rt::Random& random) {
  cluster.backend = pick(
      random, {Backend::s3, Backend::s3, Backend::object_log, Backend::object_log, Backend::files});
  cluster.rest_max = 2s;
  cluster.one_wrong_clock = true;
  if (random.below(2) == 0)
    cluster.start_clock_error =
        pick<Duration>(random, {-50min, -50min, -24h * 8, 24h * 8, 24h * 365});
  cluster.fair_weather.latency_max = pick<Duration>(random, {3ms, 40ms});
  cluster.fair_weather.time_out = objstore::kAttemptCreateMax;
  engine::Options& engine = cluster.engine;
  engine.session_timeout = 9s;
  engine.poll_busy = 500ms;
  if (cluster.backend == Backend::s3) {
    cluster.fair_weather.time_out = objstore::s3::kRequestTimeout;
    // So rare that they are hedged.
    cluster.fair_weather.write_lag = {30'000, 200ms, 1s};
    cluster.flaws.ignores_checksums = random.below(2) == 0;
  }
  const bool short_lives = random.below(12) == 0;
  const bool production = short_lives || random.below(3) == 0;
  if (production) engine = production_limits(cluster.backend);
  engine.inline_bytes = pick<std::size_t>(random, {0, 400, engine.inline_bytes});
  engine.offsets_retention = pick<Duration>(random, {40s, 30min, engine.offsets_retention});
  if (short_lives) {
    cluster.brokers = 1;
    cluster.life = 1min;
  }
  // Such a run lasts for an hour, so most seeds hurry maintenance.
  if (short_lives || (production && random.below(3) == 0)) {
    // A run writes kilobytes, and does not last for days.
    engine.maintenance.compaction_dirty_bytes_min = 1;
    engine.maintenance.orphans_interval = 20min;
    return;
  }
  engine.maintenance = draw_brisk_maintenance(random);
  engine.offsets_retention_check = 3s;
  engine.snapshot_entries = pick<std::uint64_t>(random, {20, 60});
  engine.snapshot_interval_min = 3s;
}

/// The sizes that decide how a flush travels are scaled down to what the writers send in a beat.
void draw_peers(ClusterOptions& cluster, rt::Random& random) {
  cluster.brokers = 5;
  cluster.backend = random.below(4) == 0 ? Backend::s3 : Backend::object_log;
  cluster.cache_bytes = pick<std::size_t>(random, {100'000, 8u << 20});
  cluster.rest_max = 500ms;
  cluster.one_wrong_clock = true;
  cluster.fair_weather.latency_max = pick<Duration>(random, {10ms, 60ms, 120ms});
  cluster.fair_weather.time_out =
      cluster.backend == Backend::s3 ? objstore::s3::kRequestTimeout : objstore::kAttemptCreateMax;
  engine::Options& engine = cluster.engine = production_limits(cluster.backend);
  engine.inline_bytes = pick<std::size_t>(random, {1'500, 4'000});
  engine.beat.pack_below_bytes = pick<std::size_t>(random, {2'000, 5'000});
  engine.segment_bytes = pick<std::size_t>(random, {3'000, engine.segment_bytes});
  engine.session_timeout = pick<Duration>(random, {9s, engine.session_timeout});
  switch (random.below(8)) {
    case 0:
    case 1:
      // These are the settings for a log on S3 Express.
      engine.beat.inline_length = 50ms;
      engine.beat.gathering = 10ms;
      engine.inline_bytes /= 5;
      break;
    case 2: engine.beat.requests_per_second = 10; break;
    default: break;
  }
  engine.maintenance = draw_brisk_maintenance(random);
  engine.snapshot_entries = pick<std::uint64_t>(random, {20, 60});
  engine.snapshot_interval_min = 3s;
}

/// A third of the seeds have the limits and the beat of S3, and half of all have links.
void draw_transactions(ClusterOptions& cluster, rt::Random& random) {
  cluster.backend = pick(random, {Backend::files, Backend::files, Backend::memory_log,
                                  Backend::object_log, Backend::object_log, Backend::s3});
  engine::Options& engine = cluster.engine;
  if (cluster.backend == Backend::s3 ||
      (cluster.backend == Backend::object_log && random.below(2) == 0)) {
    engine = production_limits(cluster.backend);
    engine.inline_bytes = pick<std::size_t>(random, {300, engine.inline_bytes});
    engine.session_timeout = 9s;
    cluster.fair_weather.latency_max = pick<Duration>(random, {10ms, 60ms});
  } else {
    cluster.fair_weather.latency_max = pick<Duration>(random, {3ms, 30ms});
  }
  engine.feature_level = FeatureLevel(api::kFeatureLevelNewest);
  cluster.raises_level = false;
  cluster.rest_max = 500ms;
  engine::MaintenanceOptions& jobs = engine.maintenance = draw_brisk_maintenance(random);
  jobs.merge_interval = pick<Duration>(random, {1s, 3s});
  jobs.compaction_interval = 2s;
  if (random.below(3) == 0) jobs.producer_expiration = jobs.producer_expiration_check = 2s;
  engine.snapshot_entries = pick<std::uint64_t>(random, {20, 60});
  engine.snapshot_interval_min = 3s;
  cluster.links = random.below(2) == 0;
}

/// Snapshots are frequent and the log is truncated, so that brokers fall below its floor.
void draw_jetstream(ClusterOptions& cluster, Backend backend, rt::Random& random) {
  cluster.backend = backend;
  cluster.rest_max = 1s;
  cluster.one_wrong_clock = backend != Backend::gateway;
  engine::Options& engine = cluster.engine;
  engine.maintenance = draw_brisk_maintenance(random);
  engine.poll_busy = pick<Duration>(random, {100ms, 500ms});
  engine.snapshot_entries = pick<std::uint64_t>(random, {20, 200});
  engine.snapshot_interval_min = 3s;
  if (backend == Backend::gateway) cluster.links = false;
}

/// This draws nothing, so the seeds that tests/canaries names for `weather` stay as they are.
bool has_links(const RunOptions& options) {
  constexpr std::uint64_t kWeatherSeedsKept = 120;
  if (options.workload == Workload::peers) return true;
  if (options.workload == Workload::weather && options.seed <= kWeatherSeedsKept) return false;
  return options.canary == Canary::none && options.seed % 3 == 0;
}

}  // namespace

ClusterOptions draw_cluster(const RunOptions& options, rt::Random& random) {
  ClusterOptions cluster;
  cluster.canary = options.canary;
  cluster.verbose = options.verbose;
  cluster.servers = options.workload == Workload::broker;
  cluster.brokers = 2 + random.below(2);
  cluster.backend = pick(random, {Backend::memory_log, Backend::object_log, Backend::files});
  if (options.canary != Canary::none) cluster.backend = Backend::memory_log;
  if (options.canary == Canary::early_truncation) cluster.backend = Backend::object_log;
  cluster.cache_bytes = pick<std::size_t>(random, {4'000, 100'000, 8u << 20});
  cluster.witness = random.below(2) == 0;
  cluster.fair_weather.time_out =
      pick<Duration>(random, {800ms, 800ms, objstore::kAttemptCreateMax});
  engine::Options& engine = cluster.engine;
  engine.session_timeout = pick<Duration>(random, {2s, 3s, 9s});
  engine.flush_interval_min = pick<Duration>(random, {0ms, 0ms, 5ms, 50ms});
  engine.flush_interval_max = engine.flush_interval_min + pick<Duration>(random, {5ms, 100ms});
  engine.segment_bytes = pick<std::size_t>(random, {1'500, 8u << 20});
  engine.inline_bytes = pick<std::size_t>(random, {0, 800, 3'000, 1u << 20});
  if (options.canary == Canary::wrong_segment || options.canary == Canary::damaged_segment) {
    engine.inline_bytes = 0;
    cluster.cache_bytes = 4'000;
  }
  engine.commit_gap = pick<Duration>(random, {0ms, 0ms, 20ms});
  engine.poll_busy = pick<Duration>(random, {20ms, 100ms});
  engine.snapshot_entries = pick<std::uint64_t>(random, {20, 100, 1'000});
  engine.snapshot_interval_min = pick<Duration>(random, {1s, 5s});
  if (options.workload == Workload::maintenance) {
    engine.maintenance = draw_maintenance(random);
    engine.snapshot_entries = pick<std::uint64_t>(random, {20, 60});
    engine.snapshot_interval_min = 1s;
    cluster.one_wrong_clock = true;
    if (options.canary == Canary::careless_collector) engine.inline_bytes = 0;
  }
  if (options.workload == Workload::weather) draw_weather(cluster, random);
  engine.feature_level = FeatureLevel(random.below(3) == 0 ? api::kFeatureLevelNewest : 1);
  cluster.raises_level = engine.feature_level.value == 1 && random.below(2) == 0;
  if (options.workload == Workload::peers) {
    draw_peers(cluster, random);
    cluster.raises_level = random.below(3) == 0;
    cluster.engine.feature_level =
        FeatureLevel(cluster.raises_level ? 1 : api::kFeatureLevelNewest);
  }
  cluster.links = cluster.brokers > 1 && has_links(options);
  if (options.workload == Workload::transactions) draw_transactions(cluster, random);
  if (options.workload == Workload::gateway) draw_jetstream(cluster, Backend::gateway, random);
  if (options.workload == Workload::jetstream)
    draw_jetstream(cluster, Backend::jetstream_log, random);
  if (cluster.links) cluster.zones = options.workload == Workload::peers ? 3 : random.below(3);
  return cluster;
}

WriterOptions draw_writer(const RunOptions& options, PartitionRef at, rt::Random& random) {
  WriterOptions writer;
  writer.at = at;
  writer.retries = random.below(4) != 0 ? Retries::idempotent : Retries::plain;
  writer.eager = random.below(2) == 0;
  writer.records_per_batch_max = pick<std::uint32_t>(random, {1, 8, 25});
  writer.value_bytes_max = pick<std::uint32_t>(random, {1, 60, 400});
  writer.codec = pick(random, {codec::Codec::none, codec::Codec::none, codec::Codec::lz4});
  writer.pace = pick<Duration>(random, {500ms, 2s, 5s});
  writer.time_out = pick<Duration>(random, {500ms, 2s, 5s});
  if (options.workload == Workload::peers) {
    writer.gap_max = pick<Duration>(random, {0ms, 50ms, 300ms});
    writer.time_out = pick<Duration>(random, {1s, 5s, 30s});
    writer.retry_pause = 200ms;
  }
  if (options.workload == Workload::maintenance || options.workload == Workload::peers)
    writer.tombstones_percent = pick<std::uint32_t>(random, {0, 10, 30});
  if (options.workload == Workload::weather) {
    writer.retries = pick(random, {Retries::idempotent, Retries::none});
    writer.sets_max_timestamp = random.below(2) == 0;
    writer.tombstones_percent = pick<std::uint32_t>(random, {0, 20});
    writer.records_per_batch_max = pick<std::uint32_t>(random, {2, 8});
    writer.pace = pick<Duration>(random, {5s, 15s});
    writer.gap_max = pick<Duration>(random, {0ms, 50ms, 1s});
    writer.retry_pause = 500ms;
    writer.time_out = pick<Duration>(random, {10s, 30s, 60s});
  }
  if (options.workload == Workload::gateway) {
    writer.retries = pick(random, {writer.retries, writer.retries, Retries::none});
    writer.gap_max = pick<Duration>(random, {0ms, 2ms});
    // What a record costs a run is mostly its bytes, and the cases lie in the number of appends.
    writer.records_per_batch_max = pick<std::uint32_t>(random, {1, 3, 8});
    writer.value_bytes_max = pick<std::uint32_t>(random, {1, 1, 60});
    writer.pace = pick<Duration>(random, {1s, 4s, 8s});
  }
  if (options.workload == Workload::jetstream && random.below(25) == 0) {
    // A burst of these does not fit into one entry.
    writer.records_per_batch_max = 8;
    writer.value_bytes_max = 100'000;
    writer.pace = 1min;
  }
  if (options.canary == Canary::wrong_segment) {
    // Batches of one shape, so that a wrong one is not noticed by its size.
    writer.records_per_batch_max = writer.value_bytes_max = 1;
    writer.codec = codec::Codec::none;
    writer.pace = 200ms;
  }
  return writer;
}

std::string to_text(const ClusterOptions& cluster) {
  const engine::Options& engine = cluster.engine;
  std::string text = std::to_string(cluster.brokers) + " brokers, " +
                     std::string(to_string(cluster.backend)) + ", cache " +
                     std::to_string(cluster.cache_bytes) + ", inline " +
                     std::to_string(engine.inline_bytes) + ", session " +
                     std::to_string(engine.session_timeout / 1s) + " s";
  text += ", level " + std::to_string(engine.feature_level.value);
  if (cluster.raises_level) text += " and raised";
  if (cluster.links) text += ", links, " + std::to_string(cluster.zones) + " zones";
  if (cluster.start_clock_error != 0s)
    text += ", a clock off by " + std::to_string(cluster.start_clock_error / 1min) + " min";
  if (cluster.flaws.ignores_checksums) text += ", checksums ignored";
  if (engine.maintenance.retention_check >= 1min) text += ", maintenance as in production";
  if (engine.beat.on) text += ", a beat";
  if (cluster.life) text += ", short lives";
  return text;
}

}  // namespace weir::sim
