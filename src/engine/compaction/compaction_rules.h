// The settings of a topic in the form that the layer `compaction` takes.
// Tests: compaction_plan_test.cc.
#pragma once

#include <optional>

#include "api/topic_settings.h"
#include "compaction/due.h"

namespace weir::engine {

/// Returns nothing for a topic that is not compacted.
inline std::optional<compaction::Settings> compaction_rules(const api::TopicSettings& topic) {
  if (!topic.compact) return std::nullopt;
  return compaction::Settings{.min_lag_ms = topic.compaction_lag_ms_min,
                              .max_lag_ms = topic.compaction_lag_ms_max,
                              .dirty_ratio_min = topic.dirty_ratio_min,
                              .delete_retention_ms = topic.delete_retention_ms};
}

}  // namespace weir::engine
