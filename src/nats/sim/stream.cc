#include <algorithm>

#include "nats/sim/model_state.h"

namespace weir::nats::sim {
namespace {

bool exceeds(std::uint64_t value, std::int64_t limit) {
  return limit > 0 && value > static_cast<std::uint64_t>(limit);
}

}  // namespace

std::uint64_t stored_bytes(Storage storage, const StoredMessage& message) {
  const std::size_t headers = header_bytes(message.headers);
  const std::size_t frame = storage == Storage::memory ? 16 : (headers == 0 ? 30 : 34);
  return frame + message.subject.size() + headers + message.body.size();
}

StreamState Stream::state() const {
  if (messages.empty()) return {0, 0, last == 0 ? 0 : last + 1, last, 0, last_time};
  const StoredMessage& oldest = messages.begin()->second;
  return {messages.size(), bytes, oldest.sequence, last, oldest.time, last_time};
}

void store(Stream& stream, StoredMessage message) {
  const std::string subject = message.subject;
  const bool rolls_up = find_header(message.headers, "Nats-Rollup") == "sub";
  stream.last = message.sequence;
  stream.last_time = message.time;
  stream.bytes += stored_bytes(stream.config.storage, message);
  std::deque<Sequence>& siblings = stream.subjects[subject];
  siblings.push_back(stream.last);
  stream.messages.emplace(stream.last, std::move(message));
  while (exceeds(siblings.size(), rolls_up ? 1 : stream.config.max_messages_per_subject))
    erase(stream, siblings.front());
}

void erase(Stream& stream, Sequence sequence) {
  const auto found = stream.messages.find(sequence);
  if (found == stream.messages.end()) return;
  const auto subject = stream.subjects.find(found->second.subject);
  subject->second.erase(std::ranges::lower_bound(subject->second, sequence));
  if (subject->second.empty()) stream.subjects.erase(subject);
  stream.bytes -= stored_bytes(stream.config.storage, found->second);
  stream.messages.erase(found);
}

void apply_limits(Stream& stream, UnixNanos now) {
  const StreamConfig& config = stream.config;
  while (!stream.messages.empty()) {
    const StoredMessage& oldest = stream.messages.begin()->second;
    const bool too_old = config.max_age > 0s && now - oldest.time >= config.max_age.count();
    if (!too_old && !exceeds(stream.bytes, config.max_bytes) &&
        !exceeds(stream.messages.size(), config.max_messages))
      return;
    erase(stream, oldest.sequence);
  }
}

}  // namespace weir::nats::sim
