// What the batcher, the flush queue and the uploader work with. All of it outlives them.
#pragma once

#include "api/topic_configs.h"
#include "base/log.h"
#include "base/metrics.h"
#include "engine/fetch/cache.h"
#include "engine/log/proposer.h"
#include "engine/log/roster.h"
#include "engine/options.h"
#include "objstore/object_store.h"
#include "rt/workers.h"

namespace weir::engine {

struct FlushParts {
  rt::Loop& loop;
  objstore::ObjectStore& store;
  Follower& follower;
  Proposer& proposer;
  Roster& roster;
  const Options& options;
  Cache& cache;
  const api::TopicConfigs& configs;
  /// Without workers, compression runs on the loop.
  rt::Workers* workers;
  Logger& logger;
  Metrics& metrics;
  DecisionRing& decisions;
};

}  // namespace weir::engine
