// The one table from our outcomes to Kafka's error codes.
//
// The same trouble needs another code in each API: it must be one that this API's clients know, and
// one that makes them do the right thing: try again where trying again helps, never give up for a
// passing store fault. UNKNOWN_SERVER_ERROR is for bugs.
#pragma once

#include <cstdint>

#include "api/refusal.h"
#include "base/result.h"
#include "wire/kafka_error.h"

namespace weir::broker {

using wire::code;
using wire::KafkaError;

/// APIs whose clients react alike.
enum class ApiClass : std::uint8_t {
  produce,
  fetch,
  metadata,
  admin,
  coordinator,
  rebalance,
  offset_commit,
  offset_fetch,
  transaction,
  describe_producers,
};
inline constexpr int kApiClasses = 10;

ApiClass api_class(std::int16_t api_key);

KafkaError to_kafka(ApiClass api, api::Refusal refusal);
KafkaError to_kafka(ApiClass api, ErrorCode failure);

}  // namespace weir::broker
