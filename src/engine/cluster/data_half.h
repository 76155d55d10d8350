// DataHalf: what ClusterCore tells and asks the half of an engine that holds the records.
//
// All calls are made on the engine's loop, and none may suspend. Tests: cluster_core_test.cc.
#pragma once

#include <cstddef>
#include <string>

#include "state/entry.h"
#include "state/state.h"

namespace weir::engine {

class DataHalf {
 public:
  virtual ~DataHalf() = default;

  /// An entry was folded, and this broker's commands in it have got their outcomes.
  virtual void after_fold(const state::EntryView& entry, const state::Folded& folded,
                          const state::ChangedPartitions& changed) = 0;
  /// A snapshot has replaced the state, so anything may have changed.
  virtual void after_reload() = 0;

  /// While fetches are parked, the log is polled more often.
  virtual std::size_t parked_fetches() const = 0;
  /// Whether clients wait for the store, so that background jobs should give way.
  virtual bool busy() const = 0;
  /// Says why there is no room for records, or is empty.
  virtual std::string space_trouble() const = 0;
  /// Says why records could not be stored lately, or is empty.
  virtual std::string write_trouble() const = 0;
};

}  // namespace weir::engine
