#include "gateway/records/stream_message.h"

#include <charconv>

#include "codec/crc32c.h"
#include "gateway/records/limits.h"

namespace weir::gateway {
namespace {

constexpr const char* kNonce = "Weir-Nonce";
constexpr const char* kCopyOf = "Weir-Copy-Of";
constexpr const char* kOwesMore = "Weir-Owes-More";

bool may_follow(const record::BatchView& batch, Offset end) {
  return batch.base_offset() >= end && batch.last_offset_delta() >= 0 &&
         batch.last_offset_delta() < INT32_MAX &&
         batch.base_offset().value < kOffsetMax - batch.last_offset_delta() && batch.checksum_ok();
}

}  // namespace

std::int64_t StreamMessage::mark() const {
  // The gateway that appends a message does not learn at which time it was stored.
  return by_weir() ? std::int64_t{codec::crc32c(as_bytes(nonce))} : time;
}

nats::Sequence sequence_in(const nats::Headers& headers, std::string_view name) {
  nats::Sequence sequence = 0;
  if (const auto text = nats::find_header(headers, name))
    std::from_chars(text->data(), text->data() + text->size(), sequence);
  return sequence;
}

StreamMessage parse_message(nats::StoredMessage stored) {
  StreamMessage message{.sequence = stored.sequence, .time = stored.time};
  std::size_t good = 0;
  visit_batches(stored.body.view(), [&](const record::BatchView& batch) {
    if (!may_follow(batch, message.end)) return false;
    if (good == 0) message.base = batch.base_offset();
    message.end = batch.last_offset().next();
    good += batch.size();
    return true;
  });
  if (good == 0 || good != stored.body.size())
    return {.sequence = stored.sequence, .time = stored.time};
  message.body = std::move(stored.body);
  message.nonce = nats::find_header(stored.headers, kNonce).value_or("");
  message.copy_of = sequence_in(stored.headers, kCopyOf);
  message.owes_more = nats::find_header(stored.headers, kOwesMore).has_value();
  return message;
}

nats::Headers headers_of(const StreamMessage& message) {
  nats::Headers headers{{kNonce, message.nonce}};
  if (message.copy_of != 0) headers.push_back({kCopyOf, std::to_string(message.copy_of)});
  if (message.owes_more) headers.push_back({kOwesMore, "1"});
  return headers;
}

}  // namespace weir::gateway
