// CacheGate: where loads wait, in order of arrival, for room in the cache's budget.
//
// Whoever waits holds no records, and whoever holds some never waits here, so there is no deadlock.
// Room comes when answers have been written, on other threads, and only eviction turns it into free
// bytes; so the first in line looks every few milliseconds, and writing an answer costs nothing.
// Used on the engine's loop; `cache` outlives it.
// Tested in reader_test.cc.
#pragma once

#include <list>

#include "engine/fetch/cache.h"
#include "rt/event.h"
#include "rt/task.h"

namespace weir::engine {

class CacheGate {
 public:
  CacheGate(rt::Loop& loop, Cache& cache) : loop_(loop), cache_(cache) {}

  /// Waits for `bytes` of room. The result is empty if they have not come by `deadline`.
  rt::Task<Cache::Room> take(std::size_t bytes, MonoTime deadline);
  /// Whether somebody waits, or did a moment ago.
  bool crowded() const { return !line_.empty() || loop_.now() < crowded_until_; }

 private:
  rt::Loop& loop_;
  Cache& cache_;
  std::list<rt::Event> line_;
  MonoTime crowded_until_{};
};

}  // namespace weir::engine
