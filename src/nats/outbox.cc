#include "nats/outbox.h"

#include <algorithm>

#include "nats/protocol.h"
#include "nats/text.h"

namespace weir::nats {
namespace {

/// A write ends with the message that crosses this size, so that a PING need not wait long.
constexpr std::size_t kBatchBytesTarget = 1 << 20;
/// Copying a smaller piece costs less than giving it to the kernel apart.
constexpr std::size_t kCopiedBytesMax = 2 << 10;

}  // namespace

Error too_large_error(std::size_t payload_bytes, std::size_t max_payload) {
  return {ErrorCode::too_large, "a message of " + std::to_string(payload_bytes) +
                                    " bytes exceeds the NATS server's max_payload of " +
                                    std::to_string(max_payload)};
}

Pending::~Pending() {
  if (outbox) outbox->finish(*this, std::nullopt);
}

void Outbox::publish(Outgoing message) {
  const std::string headers = encode_headers(message.headers);
  const std::size_t body_bytes = message.body.size();
  Item item{encode_head("PUB", message.subject, headers, body_bytes), std::move(message.body),
            headers.size() + body_bytes};
  published_bytes_ += item.head.size() + body_bytes;
  unsent_.emplace_hint(unsent_.end(), next_number_++, std::move(item));
}

void Outbox::add(Pending& pending) {
  pending.outbox = this;
  pending.number = next_number_++;
  ++pending.call->open;
  pending_.emplace_hint(pending_.end(), pending.number, &pending);
}

void Outbox::request(Outgoing message, Pending& pending) {
  add(pending);
  const std::string headers = encode_headers(message.headers);
  const std::string route = message.subject + " " + inbox_ + "." + std::to_string(pending.number);
  const std::size_t body_bytes = message.body.size();
  pending.subject = std::move(message.subject);
  unsent_.emplace_hint(unsent_.end(), pending.number,
                       Item{encode_head("PUB", route, headers, body_bytes), std::move(message.body),
                            headers.size() + body_bytes, &pending});
}

void Outbox::flush(Pending& pending) {
  add(pending);
  unsent_.emplace(pending.number, Item{.head = "PING", .pending = &pending});
}

void Outbox::ping() {
  commands_ += "PING\r\n";
  pings_.push_back(0);
}

Batch Outbox::take(std::size_t max_payload) {
  Batch batch;
  std::string text = std::exchange(commands_, {});
  if (std::exchange(owes_pong_, false)) text += "PONG\r\n";
  while (!unsent_.empty() && batch.bytes.size() + text.size() < kBatchBytesTarget) {
    const Item item = std::move(unsent_.extract(unsent_.begin()).mapped());
    if (!item.pending) published_bytes_ -= item.head.size() + item.body.size();
    if (item.payload_bytes > max_payload) {
      if (item.pending) finish(*item.pending, too_large_error(item.payload_bytes, max_payload));
      continue;
    }
    if (item.pending) item.pending->sent = true;
    if (item.pending && item.pending->subject.empty())
      pings_.push_back(item.pending->number);
    else
      ++batch.messages;
    text += item.head;
    for (const SharedBytes& part : item.body.parts()) {
      if (part.size() <= kCopiedBytesMax) {
        text += as_text(part.view());
        continue;
      }
      if (!text.empty()) batch.bytes.append(to_bytes(text));
      text.clear();
      batch.bytes.append(part);
    }
    text += "\r\n";
  }
  if (!text.empty()) batch.bytes.append(to_bytes(text));
  return batch;
}

void Outbox::finish(Pending& pending, std::optional<Error> error) {
  pending.error = std::move(error);
  pending.outbox = nullptr;
  pending_.erase(pending.number);
  if (!pending.sent) unsent_.erase(pending.number);
  if (--pending.call->open == 0) pending.call->finished.notify_all();
}

void Outbox::on_answer(Message answer) {
  const std::string_view subject = answer.subject;
  const auto found = pending_.find(to_number(subject.substr(subject.rfind('.') + 1)).value_or(0));
  if (found == pending_.end()) return;
  Pending& pending = *found->second;
  if (!pending.sent || pending.subject.empty()) return;
  if (answer.status == 503 && pending.answers.empty())
    return finish(pending, Error{ErrorCode::not_found,
                                 "nobody in NATS answers on " + shown(pending.subject)});
  const bool last = answer.status != 0 || pending.answers.size() + 1 >= pending.answers_max;
  pending.answers.push_back(std::move(answer));
  if (last) finish(pending, std::nullopt);
}

void Outbox::on_pong() {
  if (pings_.empty()) return;
  const auto found = pending_.find(pings_.front());
  pings_.pop_front();
  if (found != pending_.end()) finish(*found->second, std::nullopt);
}

template <class Predicate>
void Outbox::fail_if(Predicate predicate, const Error& error) {
  for (auto at = pending_.begin(); at != pending_.end();) {
    Pending& pending = *(at++)->second;
    if (predicate(pending)) finish(pending, error);
  }
}

void Outbox::on_denied(std::string_view subject, const Error& error) {
  // The error does not say which request it means. If permissions have just changed, the oldest
  // may have been delivered, so the newest one fails. Each refused request brings its own error.
  const auto found = std::find_if(pending_.rbegin(), pending_.rend(), [&](const auto& entry) {
    return entry.second->sent && entry.second->subject == subject;
  });
  if (found != pending_.rend()) finish(*found->second, error);
}

void Outbox::on_break(const Error& error) {
  fail_if([](const Pending& pending) { return pending.sent || pending.subject.empty(); }, error);
  std::erase_if(unsent_, [](const auto& entry) { return entry.second.pending == nullptr; });
  published_bytes_ = 0;
  pings_.clear();
  commands_.clear();
  owes_pong_ = false;
}

void Outbox::cancel(const Error& error) {
  fail_if([](const Pending& pending) { return !pending.sent; }, error);
}

bool Outbox::awaits_answers() const {
  return std::ranges::any_of(pending_, [](const auto& entry) { return entry.second->sent; });
}

}  // namespace weir::nats
