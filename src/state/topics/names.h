// Topic names: Kafka's rules.
//
// Tests: topics_test.cc.
#pragma once

#include <cstdint>
#include <string_view>

namespace weir::state {

/// A topic name has 1 to 249 characters of [a-zA-Z0-9._-] and is neither "." nor "..".
bool is_topic_name(std::string_view name);
/// Names that differ only in '.' and '_' collide (Kafka's metric names would be equal).
bool names_collide(std::string_view a, std::string_view b);
/// Hashes colliding names alike. The result is never persisted, so the function may change.
std::uint64_t collision_hash(std::string_view name);

}  // namespace weir::state
