// DestructionGuard: the one question before each request that cannot be undone.
//
// Segments, orphans, snapshots and log entries are removed because the folded state says so. That
// is no reason while the state may be wrong (the broker has halted or is left behind, or brokers
// dispute a digest), or while it is not the only one: another commit log has written to this store.
// The evidence for the latter fades as our log grows, so it is written down in the store, where it
// stops the brokers of both logs until a person removes it (docs/formats/maintenance-notes.md).
// Tested in deletion_job_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/log.h"
#include "base/metrics.h"
#include "engine/log/follower.h"
#include "objstore/object_store.h"

namespace weir::engine {

inline constexpr std::string_view kDeletionStoppedName = "maintenance/deletion-stopped";
inline constexpr std::string_view kDeletionStoppedRemedy =
    "another commit log has written to this store, or this log is an older copy; nothing is "
    "deleted. Start with the right --log. To go on with this one, stop all brokers of the other "
    "and move its objects away. Then delete the object maintenance/deletion-stopped";

/// Whether some broker has reported another digest than a noted snapshot has.
bool is_disputed(const state::State& state);

class DestructionGuard {
 public:
  struct Parts {
    rt::Loop& loop;
    objstore::ObjectStore& store;
    const Follower& follower;
    Logger& logger;
    Metrics& metrics;
  };
  /// The store is asked at most once in `interval`.
  DestructionGuard(Parts parts, Duration interval);

  /// Whether something may be removed now; never while the store cannot be asked. Nothing may be
  /// awaited between this answer and the request.
  rt::Task<bool> may_destroy();
  /// Stops all deletion because `object` was born past the end of our log. Fails if the store does.
  rt::Task<Result<void>> note_other_log(std::string object);
  /// Records that a whole listing showed no object of another log.
  void note_searched() { searched_ = true; }
  bool has_searched() const { return searched_; }

 private:
  rt::Task<Result<void>> write_note();
  void set_stopped(bool stopped);

  Parts parts_;
  Duration interval_;
  std::optional<MonoTime> asked_;
  bool stopped_ = false;
  /// An object of another log that this broker has found and not yet noted in the store.
  std::optional<std::string> unwritten_;
  bool searched_ = false;
  Gauge& stopped_gauge_;
};

}  // namespace weir::engine
