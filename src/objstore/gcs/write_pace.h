// WritePace: when the next write or deletion of a name may start.
//
// The store takes about one write a second of one name and answers 429 to more. Names are almost
// all written once, so only those of the last moment are remembered. Pure; the caller waits.
//
// Tests: gcs_store_test.cc.
#pragma once

#include <deque>
#include <map>
#include <string>

#include "base/time.h"

namespace weir::objstore::gcs {

class WritePace {
 public:
  explicit WritePace(Duration gap) : gap_(gap) {}
  /// When `name` may be changed: now, or later.
  MonoTime turn(const std::string& name, MonoTime now) const;
  /// The store has just said that `name` is written. Attempts that are still under way hold nobody
  /// up, or a hedge would wait for the request that it is meant to overtake.
  void written(const std::string& name, MonoTime now);
  std::size_t remembered() const { return turns_.size(); }

 private:
  Duration gap_;
  std::map<std::string, MonoTime, std::less<>> turns_;
  /// The remembered names with their turns, oldest first.
  std::deque<std::pair<MonoTime, std::string>> order_;
};

}  // namespace weir::objstore::gcs
