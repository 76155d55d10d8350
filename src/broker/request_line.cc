#include "broker/request_line.h"

#include <utility>

#include "base/ensure.h"
#include "broker/limits.h"

namespace weir::broker {

bool RequestLine::admits(std::size_t bytes) const {
  return entries_.empty() ||
         (entries_.size() < kInFlightRequestsMax && request_bytes_ + bytes <= kInFlightBytesMax);
}

RequestLine::Place RequestLine::add(Request request) {
  const Place place{answered_ + entries_.size()};
  entries_.push_back({.request = request});
  request_bytes_ += request.bytes;
  return place;
}

RequestLine::Place RequestLine::add_refused(Request request, std::size_t answer_bytes) {
  const Place place = add(request);
  entries_.back().stage = Stage::finished;
  entries_.back().answer_bytes = answer_bytes;
  return place;
}

void RequestLine::begin(Place place) {
  Entry& entry = entries_[index_of(place)];
  ENSURE(entry.stage == Stage::waiting);
  entry.stage = Stage::running;
}

void RequestLine::finish(Place place, std::size_t answer_bytes) {
  Entry& entry = entries_[index_of(place)];
  ENSURE(entry.stage == Stage::running);
  entry.stage = Stage::finished;
  entry.answer_bytes = answer_bytes;
  if (entry.request.order == Order::reads) expected_answer_bytes_ = answer_bytes;
}

void RequestLine::pop_answered() {
  ENSURE(is_finished(Place{answered_}));
  request_bytes_ -= entries_.front().request.bytes;
  entries_.pop_front();
  ++answered_;
}

std::size_t RequestLine::index_of(Place place) const {
  const std::size_t index = std::to_underlying(place) - answered_;
  ENSURE(index < entries_.size());
  return index;
}

bool RequestLine::Entry::holds_back(const Request& later) const {
  if (stage == Stage::finished || request.order == Order::reads) return false;
  if (request.order == Order::appends) {
    if (later.order == Order::reads) return false;
    if (later.order == Order::appends || later.order == Order::writes_beside_appends)
      return stage == Stage::waiting;
  }
  if (request.order == Order::pipelined_writes && request.api_key == later.api_key)
    return stage == Stage::waiting;
  return true;
}

bool RequestLine::has_turn(Place place) const {
  const Entry& own = entries_[index_of(place)];
  for (const Entry& earlier : entries_) {
    if (&earlier == &own) break;
    if (earlier.holds_back(own.request)) return false;
  }
  return true;
}

bool RequestLine::has_room_for_answer(Place place) const {
  const Entry& own = entries_[index_of(place)];
  // A change has a small answer, and should share its commit with as many others as possible.
  if (own.request.order != Order::reads) return true;
  std::size_t reads = 0;
  std::size_t bytes = expected_answer_bytes_;
  for (const Entry& earlier : entries_) {
    if (&earlier == &own) break;
    if (earlier.request.order != Order::reads) continue;
    bytes += earlier.stage == Stage::finished ? earlier.answer_bytes : expected_answer_bytes_;
    if (++reads >= kServedAheadMax || bytes > kUnwrittenBytesMax) return false;
  }
  return true;
}

}  // namespace weir::broker
