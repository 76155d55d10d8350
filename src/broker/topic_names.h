// Which topic names a client may use (Kafka's rules), and which are ours.
#pragma once

#include <string>
#include <string_view>

#include "api/catalog.h"

namespace weir::broker {

/// Returns why a name is invalid, or an empty text. A valid name has 1 to 249 characters of
/// [a-zA-Z0-9._-] and is neither "." nor "..".
std::string topic_name_problem(std::string_view name);

/// Whether Kafka uses the name for a topic of its own. weir has no such topics and creates none.
bool is_reserved_topic(std::string_view name);

/// Replaces each '.' by '_'. No two topics may have the same name in this form.
std::string collision_form(std::string_view name);

/// Returns a topic whose name differs from `name` only in '.' and '_', or an empty text. It walks
/// the names that share the prefix before the first of these characters.
std::string colliding_topic(const api::Catalog& catalog, std::string_view name);

}  // namespace weir::broker
