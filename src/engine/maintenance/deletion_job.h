// DeletionJob: deletes segments that no span names any more, then tells the state.
//
// One rule for every deletion: a folded state has the segment unreferenced, and it was born below
// the folded horizon, so no command can name it again (spec Orphans.tla). The delay is for readers
// in flight, and counts from when this broker first saw the segment unreferenced. Data goes before
// metadata: a segment is forgotten only after the store said that it is gone.
// What was unreferenced before any live broker started has no readers, and does not wait.
//
// A round goes once through all that await deletion, a slice at a time, and deletes as it goes.
#pragma once

#include <map>
#include <vector>

#include "engine/maintenance/job_context.h"

namespace weir::engine {

class DeletionJob final : public Job {
 public:
  explicit DeletionJob(JobContext& context);
  std::string_view name() const override { return "deletion"; }
  Duration period() const override { return context_.rules().deletion_interval; }
  Duration first_pause(Duration) const override { return Duration(0); }
  rt::Task<Result<bool>> run_once() override;

 private:
  struct Waiting {
    MonoTime due;
    /// The segment already awaited deletion when this broker started.
    bool inherited = false;
    std::uint8_t refusals = 0;
  };
  using Segments = std::vector<state::SegmentInfo>;
  /// Adds the due segments of the next slice to `doomed`. Returns false after the last slice.
  bool gather(std::uint64_t& from, Segments& doomed);
  rt::Task<Result<void>> destroy(Segments doomed);
  void back_off(const state::SegmentInfo& segment);
  rt::Task<Result<void>> forget(Segments deleted);

  JobContext& context_;
  /// The segments that await deletion, by their number.
  std::map<std::uint64_t, Waiting> waiting_;
  bool first_round_ = true;
  Counter& examined_;
  Counter& deleted_;
  Counter& deleted_bytes_;
  Counter& refused_;
  Gauge& awaiting_;
};

}  // namespace weir::engine
