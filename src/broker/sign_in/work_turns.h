// WorkTurns: lets one sign-in at a time use the workers, which produce requests need as well.
//
// Addresses take turns, so a host that floods the broker delays another by one check. Failed checks
// are followed by a rest, so wrong passwords can keep only a fraction of one core busy.
// It is used on the engine's loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "rt/event.h"
#include "rt/task.h"

namespace weir::broker {

class WorkTurns {
 public:
  explicit WorkTurns(rt::Loop& loop) : loop_(loop) {}

  /// Returns false if too many wait, or the deadline passes. Otherwise the caller has the turn,
  /// until it calls one of the two functions below.
  rt::Task<bool> take(std::string address, MonoTime deadline);
  void give_back();
  rt::Task<void> give_back_after_failure();

 private:
  struct Waiter {
    rt::Event called;
    bool has_turn = false;
  };

  rt::Loop& loop_;
  bool taken_ = false;
  MonoTime taken_at_{};
  /// Waiters are sorted by round, and each has a later round than those of its address before it.
  std::multimap<std::uint64_t, Waiter*> line_;
  std::uint64_t round_ = 0;
  std::map<std::string, std::size_t> waiting_from_;
};

}  // namespace weir::broker
