// TopicCursor: goes through the topics by name, for jobs that suspend on the way.
//
// The catalog may change between two steps, so each step is a look-up and returns a copy.
// Tested through the jobs, in maintenance_test.cc.
#pragma once

#include <optional>
#include <string>

#include "api/catalog.h"

namespace weir::engine {

class TopicCursor {
 public:
  /// Returns the next topic, or nothing after the last one.
  std::optional<api::TopicInfo> next(const api::Catalog& catalog) {
    std::optional<api::TopicInfo> topic;
    catalog.visit_topics(from_, [&](const api::TopicInfo& found) {
      topic = found;
      return false;
    });
    if (topic) from_ = topic->name + '\0';
    return topic;
  }

 private:
  std::string from_;
};

}  // namespace weir::engine
