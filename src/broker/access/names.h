// The topics and partitions that a request names, in one form for all APIs.
// Tests: resolve_test.cc.
#pragma once

#include <functional>
#include <string_view>
#include <variant>
#include <vector>

#include "api/engine.h"

namespace weir::broker {

using Names = std::vector<api::NamedTopic>;

/// A topic is looked up by its name, which is borrowed, or by its id.
using TopicKey = std::variant<std::string_view, TopicId>;

inline TopicKey key_of(const api::NamedTopic& topic) {
  return topic.id.is_nil() ? TopicKey(topic.name) : TopicKey(topic.id);
}

/// Collects the names from the rows of a request. The other arguments point to members: the name
/// and the partitions of a row, and the index of a partition unless that is a plain number.
template <class Row, class Name, class Partitions, class Index = std::identity>
Names names_of(const std::vector<Row>& rows, Name name, Partitions partitions, Index index = {}) {
  Names names;
  names.reserve(rows.size());
  for (const Row& row : rows) {
    api::NamedTopic& topic = names.emplace_back();
    topic.name = row.*name;
    if constexpr (requires { row.topic_id; }) topic.id = row.topic_id;
    for (const auto& partition : row.*partitions)
      topic.partitions.push_back(std::invoke(index, partition));
  }
  return names;
}

}  // namespace weir::broker
