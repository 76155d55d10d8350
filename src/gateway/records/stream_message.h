// StreamMessage: one message of a partition's stream (docs/formats/gateway-streams.md).
//
// Tests: partition_fold_test.cc.
#pragma once

#include <string>

#include "base/ids.h"
#include "nats/stream.h"
#include "record/batch_view.h"

namespace weir::gateway {

struct StreamMessage {
  nats::Sequence sequence = 0;
  nats::UnixNanos time = 0;
  /// A foreign message has no body here.
  SharedBytes body = {};
  Offset base{0};
  Offset end{0};
  /// Only a message of weir has a nonce.
  std::string nonce = {};
  /// The message holds the copies of misplaced messages up to this sequence, unless it is 0.
  nats::Sequence copy_of = 0;
  /// Further misplaced messages wait for their copies.
  bool owes_more = false;

  bool foreign() const { return body.empty(); }
  bool by_weir() const { return !nonce.empty(); }
  /// Tells this message from one that another stream has at the same sequence.
  std::int64_t mark() const;
};

/// A message is foreign unless it is a chain of undamaged batches with rising offsets.
StreamMessage parse_message(nats::StoredMessage stored);
nats::Headers headers_of(const StreamMessage& message);

/// Visits the batches of a body that is not foreign, until `visit` returns false.
template <class Visit>
void visit_batches(Bytes body, Visit visit) {
  record::BatchIterator batches(body);
  for (auto next = batches.next(); next && *next; next = batches.next())
    if (!visit(**next)) return;
}

/// Some producers leave the greatest timestamp unset, and old gateways do not correct it.
inline std::int64_t greatest_timestamp(const record::BatchView& batch) {
  if (batch.timestamp_type() == record::TimestampType::log_append_time ||
      batch.max_timestamp() > batch.base_timestamp())
    return batch.max_timestamp().value;
  return batch.base_timestamp().value;
}

/// Returns the number in a header, or 0 if there is none.
nats::Sequence sequence_in(const nats::Headers& headers, std::string_view name);

}  // namespace weir::gateway
