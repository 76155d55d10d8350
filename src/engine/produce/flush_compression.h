// Compression of a flush for storage: the regions of topics that want it (region_transform.h).
//
// Tested in compression_test.cc.
#pragma once

#include "api/topic_settings.h"
#include "engine/produce/flush_plan.h"
#include "rt/task.h"
#include "rt/workers.h"
#include "state/state.h"

namespace weir::engine {

/// Says which topics want compression. The state and the configs outlive the compression.
struct CompressionWishes {
  const state::State& state;
  const api::TopicConfigs& configs;

  bool of(TopicId topic) const {
    const api::TopicInfo* info = state.topic(topic);
    return info != nullptr && api::wants_compression(configs, state, *info);
  }
};

/// Compresses what is worth it; the spans then have the length of what is stored. The work runs on
/// `workers` unless that is null; nothing else may change the batches meanwhile.
rt::Task<void> compress_object(rt::Loop& loop, rt::Workers* workers, CompressionWishes wishes,
                               PlannedObject& object);

}  // namespace weir::engine
