#include "app/start_retry.h"

#include <algorithm>

namespace weir::app {
namespace {

/// Up to as much again is added by chance, so that the brokers of a cluster do not ask in step.
constexpr Duration kPause = 1s;

bool may_pass(const Error& error) {
  return error.is(ErrorCode::unavailable) || error.is(ErrorCode::timed_out) ||
         error.is(ErrorCode::unknown_outcome) || error.is(ErrorCode::out_of_space);
}

}  // namespace

rt::Task<Result<void>> StartRetry::run(Duration attempt_max, Step step) {
  for (;;) {
    const Duration attempt = std::min(attempt_max, std::max(time_left(), kPause));
    Result<void> done = co_await step(parts_.loop.now() + attempt);
    trouble_ = done ? "" : done.error().message;
    const Duration pause = kPause + Duration(parts_.random.below(kPause.count()));
    if (done || !may_pass(done.error()) || time_left() <= pause) co_return done;
    parts_.logger.warn("waiting_for_the_store",
                       {{"error", describe(done.error())}, {"advice", parts_.advice}});
    co_await rt::sleep_for(parts_.loop, pause);
  }
}

}  // namespace weir::app
