#include "broker/memory_budget.h"

#include "broker/limits.h"

namespace weir::broker {

rt::Task<bool> SharedPool::reserve(rt::Loop& lane, std::size_t bytes, MonoTime deadline) {
  // A newcomer queues behind those that wait, so a large request is not starved by small ones.
  if (try_reserve(bytes)) co_return true;
  waiting_.fetch_add(1, std::memory_order_relaxed);
  co_await rt::resume_on(loop_);
  const bool reserved = co_await gate_.reserve(bytes, deadline);
  waiting_.fetch_sub(1, std::memory_order_relaxed);
  co_await rt::resume_on(lane);
  co_return reserved;
}

std::vector<const MemoryPool*> MemoryBudget::pools() {
  return {&in.pool(),     &flush,       &cache,    &out.pool(),
          &decode.pool(), &work.pool(), &in_small, &work_of_produce.pool()};
}

bool MemoryBudget::try_reserve_ahead_of_producers(std::size_t bytes) {
  if (bytes > kSmallRequestBytesMax && in_small.used() + bytes > in_small.bytes_max() / 2)
    return false;
  return in_small.try_reserve(bytes);
}

}  // namespace weir::broker
