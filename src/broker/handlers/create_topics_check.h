// What CreateTopics checks before it asks the engine. Tests: topics_test.cc.
#pragma once

#include <string>
#include <vector>

#include "api/engine.h"
#include "broker/access/resolve.h"
#include "broker/error_map.h"
#include "rt/task.h"
#include "wire/create_topics.h"

namespace weir::broker::handlers {

inline constexpr TopicRight kRightToCreate =
    TopicRight::on_cluster(Operation::create).or_on_topic(Operation::create);

/// A topic as asked, with defaults filled in, or why it may not be made.
struct CheckedTopic {
  api::NewTopic topic;
  KafkaError error = KafkaError::none;
  std::string message;
  /// Whether the name passed; if it is taken, that is said before anything else that is wrong.
  bool name_good = false;

  bool good() const { return error == KafkaError::none; }
  void refuse(KafkaError code, std::string why) {
    error = code;
    message = std::move(why);
  }
};

/// Returns one topic per name of the request, in order. A repeated name is refused.
rt::Task<std::vector<CheckedTopic>> check_topics(const Access& access,
                                                 const wire::CreateTopicsRequest& request);

/// Refuses an existing or colliding name, as the fold would for a topic that reached it.
void check_against_state(const TopicView& existing, CheckedTopic& topic);

}  // namespace weir::broker::handlers
