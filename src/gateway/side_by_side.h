// Runs the same work for many items, a bounded number at a time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>

#include "base/result.h"
#include "rt/scope.h"

namespace weir::gateway {

struct SideBySide {
  std::size_t count = 0;
  std::size_t at_once = 1;
  /// It is called with 0 to count - 1, in this order.
  std::function<rt::Task<Result<void>>(std::size_t)> work;
};

namespace detail {
inline rt::Task<void> take_items(const SideBySide& job, std::size_t& next, Result<void>& outcome) {
  while (outcome && next < job.count) {
    Result<void> done = co_await job.work(next++);
    if (outcome && !done) outcome = std::move(done);
  }
}
}  // namespace detail

/// Begins no item after the first error, and returns that error when the others have ended.
inline rt::Task<Result<void>> side_by_side(rt::Loop& loop, SideBySide job) {
  std::size_t next = 0;
  Result<void> outcome;
  rt::Scope scope(loop);
  for (std::size_t i = 0; i < std::min(job.count, job.at_once); ++i)
    scope.spawn(detail::take_items(job, next, outcome));
  co_await scope.join();
  co_return outcome;
}

}  // namespace weir::gateway
