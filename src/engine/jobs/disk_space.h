// DiskSpace: what maintenance may write to a store that can fill up.
//
// Producers stop at a reserve. A copy that only makes the cluster tidier stays well clear of it. A
// copy that lets more be deleted than it takes may borrow from it, except for a last part that is
// kept for log entries and snapshots. Until `note` is called there is no limit.
// Tested in truncation_job_test.cc.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

namespace weir::engine {

class DiskSpace {
 public:
  struct Reading {
    std::uint64_t free_bytes = std::numeric_limits<std::uint64_t>::max();
    std::uint64_t reserve_bytes = 0;
  };
  void note(Reading reading) { now_ = reading; }

  std::uint64_t for_tidying() const { return above(now_.reserve_bytes) / 2; }
  std::uint64_t for_freeing() const { return above(now_.reserve_bytes / 4); }
  /// Producers are refused, or soon will be.
  bool is_short() const { return now_.free_bytes / 2 < now_.reserve_bytes; }
  /// Counts a write until the next reading. Returns false if it must not be made.
  bool take(std::uint64_t bytes) {
    // Plans count records only; the difference to `for_freeing` is for headers and footers.
    if (bytes > above(now_.reserve_bytes / 8)) return false;
    now_.free_bytes -= bytes;
    return true;
  }

 private:
  std::uint64_t above(std::uint64_t kept) const {
    return now_.free_bytes - std::min(now_.free_bytes, kept);
  }

  Reading now_;
};

}  // namespace weir::engine
