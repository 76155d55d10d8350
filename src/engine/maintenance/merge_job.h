// MergeJob: moves small spans of many partitions into shared segments of level 1.
//
// Each partition belongs to one live broker. A round walks its partitions twice, in slices: to see
// what is due (merge_survey.h), then to gather runs (merge_plan.h) until they fill a pass, whose
// sources are read and written as segments (replacement.h). Rounds follow each other while there is
// a backlog, within the pacer's rates. Memory: the sources of one pass, and what is being read. On
// a disk that fills up, a round takes only what there is space for (disk_space.h).
// Tested in maintenance_test.cc, merge_requests_test.cc and merge_damage_test.cc.
#pragma once

#include <string>
#include <unordered_set>
#include <vector>

#include "engine/maintenance/held_spans.h"
#include "engine/maintenance/job_context.h"
#include "engine/maintenance/merge_plan.h"
#include "engine/maintenance/merge_survey.h"
#include "engine/maintenance/replacement.h"
#include "engine/maintenance/rewrite_choice.h"
#include "engine/maintenance/span_source.h"
#include "engine/segment/region_key.h"

namespace weir::engine {

class MergeJob final : public Job {
 public:
  /// `held` names the spans that this broker's compaction is working on. It may be null.
  explicit MergeJob(JobContext& context, const HeldSpans* held = nullptr);
  std::string_view name() const override { return "merge"; }
  Duration period() const override { return context_.rules().merge_interval; }
  rt::Task<Result<bool>> run_once() override;

 private:
  struct Walk;
  struct Pass;
  struct Round;

  MergeRules rules_now();
  void fit_to_space(const MergeSurvey& found, std::uint64_t rewrite_bytes, MergeRules& rules) const;
  Offset free_from(const api::PartitionRef& at) const {
    return held_ ? held_->free_from(at) : Offset(0);
  }
  void note_position();
  Position settled_position() const;
  void apply_topic_settings(const api::TopicInfo& topic, MergeRules& rules);
  /// Steps to the next partition of this broker, and suits `rules` to its topic.
  rt::Task<std::optional<api::PartitionRef>> next_partition(Walk& walk, MergeRules& rules);
  rt::Task<MergeSurvey> survey(MergeRules& rules);
  rt::Task<Result<void>> merge(Round& round, MergeRules& rules);
  /// Writes what `pass` has gathered, and empties it.
  rt::Task<Result<void>> finish_pass(Round& round, Pass& pass);
  rt::Task<Result<void>> write_pass(Round& round, std::vector<MergeRun> planned);
  rt::Task<Result<void>> write_segment(Round& round, std::vector<MergeRun> runs,
                                       std::vector<ReplacementRun> replacement);
  std::vector<MergeRun> readable_parts(MergeRun run, const SpanSource& source);
  void note_unreadable(const api::PartitionRef& at, const state::SpanInfo& span);

  JobContext& context_;
  const HeldSpans* held_;
  /// Recent times with the position of the log at each; they tell which objects are old enough.
  std::vector<std::pair<MonoTime, Position>> history_;
  RewriteChoice rewrites_;
  /// Objects that could not be read are left out until `unreadable_until_`.
  std::unordered_set<RegionKey, RegionKeyHash> unreadable_;
  MonoTime unreadable_until_{};
  FailingObjects failing_objects_;
  Counter& merged_spans_;
  Counter& merged_bytes_;
  Counter& read_bytes_;
  Counter& written_bytes_;
  Counter& refused_runs_;
  Gauge& backlog_bytes_;
};

}  // namespace weir::engine
