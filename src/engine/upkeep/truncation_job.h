// TruncationJob: raises the floor of the commit log, and removes entries below it and old
// snapshots.
//
// The floor never passes the second-newest snapshot that is verified (digest_watch.h) and was
// loaded back (snapshot_keeper.h), nor an entry whose inline data a span names. It rises by many
// entries at a time, unless the log holds waste (log_waste.h): then the job asks for the snapshots
// that it needs. Entries are removed only after the grace (floor_wait.h), for whoever read them
// before may still believe what it read (log_proof.h); each run removes everything that it finds
// below, strays included. spec Truncate.tla has the proof.
#pragma once

#include <optional>

#include "engine/jobs/job.h"
#include "engine/log/snapshotter.h"
#include "engine/upkeep/floor_wait.h"
#include "engine/upkeep/snapshot_keeper.h"

namespace weir::engine {

class TruncationJob final : public Job {
 public:
  TruncationJob(CoreJobContext& context, const DigestWatch& digests, Snapshotter& snapshotter);
  std::string_view name() const override { return "truncation"; }
  /// The period is short, since an idle round makes no request. It is longer after a failure.
  Duration period() const override;
  rt::Task<Result<bool>> run_once() override;

 private:
  rt::Task<Result<void>> truncate();
  rt::Task<Result<void>> follow_floor();
  rt::Task<Result<void>> read_floor();
  Position below_inline_data(Position floor) const;
  void ask_for_snapshots();
  rt::Task<Result<void>> raise();
  rt::Task<Result<void>> remove_below();

  CoreJobContext& context_;
  Snapshotter& snapshotter_;
  SnapshotKeeper snapshots_;
  FloorWait wait_;
  Position floor_;
  Position removed_below_;
  /// The job was this broker's in the last round, so it knows the floor.
  bool in_charge_ = false;
  bool failed_ = false;
  /// While another broker has the job: how far it may have raised the floor, and when to ask the
  /// log.
  Position reachable_;
  MonoTime follow_at_{};
  Duration follow_pause_{};
  MonoTime asked_at_{};
  Gauge& floor_gauge_;
  Counter& removals_;
};

}  // namespace weir::engine
