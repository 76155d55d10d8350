// Turnstile: lets tasks through in the order in which they took their tickets.
//
// It is for tasks that take different times to prepare, but must act in the order of their arrival.
// Where nothing is slow, nobody waits. A turnstile outlives its tickets, and all of them are made,
// used and destroyed on one loop. Tests: sim/turnstile_test.cc.
#pragma once

#include <cstdint>
#include <set>
#include <utility>

#include "base/ensure.h"
#include "rt/event.h"

namespace weir::rt {

class Turnstile {
 public:
  explicit Turnstile(Loop& loop) : left_(loop) {}

  /// A place in the line. It leaves when it dies, so an early return holds up nobody.
  class Ticket {
   public:
    explicit Ticket(Turnstile& line) : line_(line), number_(line.next_ticket_++) {}
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    ~Ticket() { leave(); }

    bool has_turn() const { return number_ == line_.now_; }
    /// Waits until all earlier tickets have left, and does not suspend if they have. The wait has
    /// no deadline, because the holders of those tickets have one.
    Task<void> wait_for_turn() const {
      ENSURE(!has_left_);
      while (!has_turn()) co_await line_.left_.wait();
    }
    /// Gives up the place, in its turn or before. Waiters run only after the caller suspends, so
    /// what the caller does right after this still comes before them.
    void leave() {
      if (!std::exchange(has_left_, true)) line_.leave(number_);
    }

   private:
    Turnstile& line_;
    std::uint64_t number_;
    bool has_left_ = false;
  };

 private:
  void leave(std::uint64_t ticket) {
    if (ticket != now_) {
      early_.insert(ticket);
      return;
    }
    ++now_;
    while (early_.erase(now_) != 0) ++now_;
    left_.notify_all();
  }

  std::uint64_t next_ticket_ = 0;
  std::uint64_t now_ = 0;
  /// These tickets left before their turn.
  std::set<std::uint64_t> early_;
  Event left_;
};

}  // namespace weir::rt
