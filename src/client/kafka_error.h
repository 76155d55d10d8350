// Kafka's error codes, as a client reads them: a name for people, and what to do about each.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "wire/kafka_error.h"

namespace weir::client {

using wire::KafkaError;

struct KafkaErrorTraits {
  KafkaError code = KafkaError::none;
  std::string_view name;
  /// The same request may succeed later.
  bool retriable = false;
  /// What the client knows of the cluster may be out of date.
  bool refresh_metadata = false;
  /// How the error travels in our own terms.
  ErrorCode as = ErrorCode::internal;
};

/// Unknown codes get a name with their number and are not retriable.
KafkaErrorTraits traits_of(std::int16_t code);

inline bool is(std::int16_t code, KafkaError which) { return code == wire::code(which); }

/// "NAME: message"; `message` is the broker's, if it sent one.
Error to_error(std::int16_t code, const std::optional<std::string>& message = std::nullopt);

}  // namespace weir::client
