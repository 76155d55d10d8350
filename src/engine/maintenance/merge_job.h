// MergeJob: moves small spans of many partitions into shared segments of level 1.
//
// A round walks the partitions twice, in slices: to see what is due of this broker's share
// (merge_share.h, merge_survey.h), then to gather runs (merge_plan.h, aborted_plan.h) until they
// fill a pass, which merge_writer.h carries out. Rounds follow each other while there is a backlog,
// within the pacer's rates. Memory: the sources of one pass, and what is being read. On a disk that
// fills up, a round takes only what there is space for (disk_space.h).
// Tested in maintenance_test.cc, merge_requests_test.cc and merge_damage_test.cc.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "engine/maintenance/held_spans.h"
#include "engine/maintenance/job_context.h"
#include "engine/maintenance/merge_plan.h"
#include "engine/maintenance/merge_survey.h"
#include "engine/maintenance/merge_writer.h"
#include "engine/maintenance/rewrite_choice.h"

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

  using Offsets = std::map<api::PartitionRef, Offset>;

  MergeRules rules_now();
  std::optional<Stripes> stripes_now() const;
  void fit_to_space(const MergeSurvey& found, std::uint64_t rewrite_bytes, MergeRules& rules) const;
  Offset free_from(const api::PartitionRef& at) const {
    return held_ ? held_->free_from(at) : Offset(0);
  }
  void note_position();
  Position settled_position() const;
  void apply_topic_settings(const api::TopicInfo& topic, MergeRules& rules);
  /// Steps to the next partition in which this broker may have work, and suits `rules` to it.
  rt::Task<std::optional<api::PartitionRef>> next_partition(Walk& walk, MergeRules& rules);
  /// The offset below which a partition has nothing for this broker.
  Offset first_offset(const api::PartitionRef& at, const MergeRules& rules) const;
  rt::Task<void> find_flushes(api::PartitionRef at, const MergeRules& rules, Offsets& found);
  rt::Task<MergeSurvey> survey(MergeRules& rules);
  rt::Task<Result<void>> merge(Round& round, MergeRules& rules);
  rt::Task<Result<void>> merge_partition(Round& round, api::PartitionRef at,
                                         const MergeRules& rules);
  /// Plans the runs below `end` whose only purpose is to drop aborted records.
  rt::Task<Result<void>> drop_aborted(Round& round, api::PartitionRef at, const MergeRules& rules,
                                      Offset end);
  rt::Task<Result<void>> add_to_pass(Round& round, MergeRun run);
  /// Writes what `pass` has gathered, and empties it.
  rt::Task<Result<void>> finish_pass(Round& round, Pass& pass);

  JobContext& context_;
  const HeldSpans* held_;
  /// Recent times with the position of the log at each; they tell which objects are old enough.
  std::vector<std::pair<MonoTime, Position>> history_;
  RewriteChoice rewrites_;
  /// Where the flushes begin in long partitions of other brokers. This spares walking through them.
  Offsets flushes_from_;
  MergeWriter writer_;
  Gauge& backlog_bytes_;
};

}  // namespace weir::engine
