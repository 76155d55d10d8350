#include "broker/answer_room.h"

#include "broker/limits.h"
#include "broker/memory_budget.h"

namespace weir::broker {

rt::Task<bool> AnswerRoom::take(std::size_t bytes) {
  unyielded_ += bytes;
  if (unyielded_ >= kAnswerSliceBytes) {
    unyielded_ = 0;
    co_await rt::yield(broker_.loop());
  }
  if (full_) co_return false;
  if (take_now(bytes)) co_return true;
  SharedPool& out = broker_.memory().out;
  full_ = !hold_.empty() || context_.connection.cancelled ||
          !co_await out.reserve(broker_.loop(), bytes, broker_.loop().now() + kAnswerRoomWaitMax);
  if (!full_) hold_.add(out.pool(), bytes);
  co_return !full_;
}

bool AnswerRoom::take_now(std::size_t bytes) {
  if (uncounted_ + bytes <= kUncountedAnswerBytes) {
    uncounted_ += bytes;
    return true;
  }
  if (context_.connection.cancelled) return false;
  SharedPool& out = broker_.memory().out;
  if (!out.try_reserve(bytes)) {
    broker_.memory().note_shortage(broker_.loop().now());
    return false;
  }
  hold_.add(out.pool(), bytes);
  return true;
}

std::string AnswerRoom::refusal(std::string_view what) const {
  return "the answer would exceed the " +
         std::to_string(broker_.memory().out.pool().bytes_max() >> 10) +
         " KiB of memory that this broker has for answers, or they are taken by others just now: "
         "ask for fewer " +
         std::string(what) + " at once, ask again, or give the broker more with --memory";
}

}  // namespace weir::broker
