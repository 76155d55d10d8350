// AllocatorWatch: keeps what the allocator retains from pushing the process past `--memory`.
//
// jemalloc keeps freed pages for ten seconds (docs/adr/0008), so the peaks of different loads add
// up. When the resident size passes three quarters of the budget, these pages go back to the kernel
// at once. Where the state itself is that large, it happens only after further growth. Does nothing
// under another allocator. Used on one loop; `run` has ended before it dies.
//
// Tests: end to end only, in tests/e2e.
#pragma once

#include <cstdint>

#include "rt/event.h"
#include "rt/task.h"
#include "rt/workers.h"

namespace weir::app {

class AllocatorWatch {
 public:
  AllocatorWatch(rt::Loop& loop, rt::Workers& workers)
      : loop_(loop), workers_(workers), stop_(loop) {}

  rt::Task<void> run(std::uint64_t memory_bytes);
  void stop();

 private:
  rt::Loop& loop_;
  rt::Workers& workers_;
  rt::Event stop_;
  bool stopping_ = false;
};

}  // namespace weir::app
