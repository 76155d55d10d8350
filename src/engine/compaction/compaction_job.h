// CompactionJob: compacts the partitions that are due, packing many of them into shared segments.
//
// Each partition belongs to one live broker. Small partitions are read many at a time and their
// results gathered until they fill a segment, so that thousands of small topics cost a few
// requests; a large one streams through. What fails is reported and left alone for a while; it
// never holds up the others, and it is never skipped for good.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "compaction/key_map.h"
#include "engine/compaction/partition_compactor.h"
#include "engine/maintenance/held_spans.h"
#include "engine/maintenance/job_context.h"

namespace weir::engine {

class CompactionJob final : public Job {
 public:
  explicit CompactionJob(JobContext& context);
  std::string_view name() const override { return "compaction"; }
  Duration period() const override { return context_.rules().compaction_interval; }
  rt::Task<Result<bool>> run_once() override;
  const HeldSpans& held() const { return held_; }

 private:
  rt::Task<Result<void>> compact_topic(const api::TopicInfo& topic,
                                       const compaction::Settings& settings);
  rt::Task<Result<void>> compact_small();
  rt::Task<Result<void>> compact_large(std::function<std::optional<CompactionPlan>()> make_plan);
  rt::Task<Result<void>> compact_one(const CompactionPlan& plan, const SpanSource* loaded);
  rt::Task<Result<void>> compact_runs(PartitionCompactor& compactor);
  rt::Task<Result<void>> write_gathered();
  bool is_current(const CompactionPlan& plan) const;
  bool is_postponed(const api::PartitionRef& at);
  void postpone(const api::PartitionRef& at, const Error& error);

  JobContext& context_;
  HeldSpans held_;
  /// The key map exists only during a round.
  std::optional<compaction::KeyMap> map_;
  std::vector<CompactionPlan> small_;
  /// The memory that the sources of `small_` will take.
  std::uint64_t small_bytes_ = 0;
  std::vector<ReplacementRun> gathered_;
  std::uint64_t gathered_bytes_ = 0;
  std::size_t gathered_spans_ = 0;
  /// Partitions of which a run was refused in this round.
  std::set<api::PartitionRef> refused_;
  std::uint64_t dirty_bytes_ = 0;
  bool more_ = false;

  /// When a partition that failed may be tried again.
  std::map<api::PartitionRef, MonoTime> postponed_;
  FailingObjects failing_objects_;
  Counter& partitions_;
  Counter& records_read_;
  Counter& records_kept_;
  Counter& unkeyed_dropped_;
  Counter& unreadable_kept_;
  Counter& read_bytes_;
  Counter& written_bytes_;
  Counter& refused_runs_;
  Gauge& failing_;
  Gauge& due_bytes_;
};

}  // namespace weir::engine
