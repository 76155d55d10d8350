#include "engine/maintenance/deletion_job.h"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "base/narrow.h"
#include "engine/limits.h"
#include "engine/segment/segment.h"
#include "state/commands/forget_segments.h"

namespace weir::engine {

namespace {
/// The pause after a refusal doubles so many times: ten seconds become 43 minutes.
constexpr int kBackOffDoublingsMax = 8;
}  // namespace

DeletionJob::DeletionJob(JobContext& context)
    : context_(context),
      examined_(context.metrics.counter("weir_segments_examined_total",
                                        "Checks whether an unreferenced segment may be deleted")),
      deleted_(context.metrics.counter("weir_segments_deleted_total",
                                       "Unreferenced segments that were deleted")),
      deleted_bytes_(context.metrics.counter("weir_segments_deleted_bytes_total",
                                             "Bytes of the segments that were deleted")),
      refused_(context.metrics.counter("weir_segment_deletions_refused_total",
                                       "Segments that the store would not delete")),
      awaiting_(context.metrics.gauge("weir_segments_awaiting_deletion",
                                      "Segments that no span names and that are not gone yet")) {}

bool DeletionJob::gather(std::uint64_t& from, Segments& doomed) {
  const MonoTime now = context_.loop.now();
  // Inherited segments wait for the search for another log, whose state may still name them.
  const bool inherited_are_due =
      oldest_start(context_) == context_.started_at && context_.guard.has_searched();
  const Segments slice = context_.state().awaiting_deletion(from, kItemsPerCommandMax);
  examined_.add(slice.size());
  auto next = waiting_.lower_bound(from);
  for (const state::SegmentInfo& segment : slice) {
    // Those in between were forgotten.
    while (next != waiting_.end() && next->first < segment.number) next = waiting_.erase(next);
    next = waiting_.try_emplace(next, segment.number,
                                Waiting{now + context_.rules().deletion_delay, first_round_});
    const Waiting& waiting = (next++)->second;
    from = segment.number + 1;
    const bool due = now >= waiting.due || (waiting.inherited && inherited_are_due);
    if (due && segment.object.born < context_.state().horizon()) doomed.push_back(segment);
    if (doomed.size() == kItemsPerCommandMax) return true;
  }
  if (slice.size() == kItemsPerCommandMax) return true;
  waiting_.erase(next, waiting_.end());
  return false;
}

rt::Task<Result<bool>> DeletionJob::run_once() {
  Result<void> done;
  Segments doomed;
  std::uint64_t from = 0;
  for (bool more = true; more && context_.may_go_on();) {
    // Delays also run while the job is another broker's, which may leave before they are over.
    more = gather(from, doomed);
    if (!done || !is_mine(context_, "deletion")) doomed.clear();
    if (doomed.size() == kItemsPerCommandMax || (!more && !doomed.empty()))
      done = co_await destroy(std::exchange(doomed, {}));
    awaiting_.set(narrow<std::int64_t>(context_.state().counts().segments_awaiting_deletion));
    if (more) co_await rt::yield(context_.loop);
  }
  first_round_ = false;
  if (!done) co_return std::unexpected(done.error());
  co_return false;
}

rt::Task<Result<void>> DeletionJob::destroy(Segments doomed) {
  co_await context_.pacer.take(0);
  if (!co_await context_.guard.may_destroy()) co_return Result<void>{};
  std::vector<std::string> names;
  names.reserve(doomed.size());
  for (const state::SegmentInfo& one : doomed) names.push_back(segment_name(one.object));
  auto failures = co_await context_.store.remove(names);
  if (!failures) co_return with_context(failures.error(), "deleting segments");
  std::unordered_set<std::string> failed;
  for (const auto& [name, error] : *failures) failed.insert(name);
  if (!failed.empty())
    context_.logger.warn("segment_not_deleted", {{"object", failures->front().first},
                                                 {"error", describe(failures->front().second)},
                                                 {"objects", failed.size()}});
  Segments deleted;
  for (std::size_t i = 0; i < doomed.size(); ++i) {
    if (failed.contains(names[i]))
      back_off(doomed[i]);
    else
      deleted.push_back(doomed[i]);
  }
  if (deleted.empty()) co_return Result<void>{};
  co_return co_await forget(std::move(deleted));
}

void DeletionJob::back_off(const state::SegmentInfo& segment) {
  refused_.add();
  Waiting& waiting = waiting_[segment.number];
  waiting.inherited = false;
  waiting.due = context_.loop.now() + period() * (1 << waiting.refusals);
  if (waiting.refusals < kBackOffDoublingsMax) ++waiting.refusals;
}

rt::Task<Result<void>> DeletionJob::forget(Segments deleted) {
  state::command::ForgetSegments command;
  for (const state::SegmentInfo& one : deleted) {
    command.segments.push_back({narrow<std::int64_t>(one.object.born.value),
                                Uuid::from_bytes(one.object.writer.view()),
                                narrow<std::int64_t>(one.object.counter)});
    deleted_.add();
    deleted_bytes_.add(one.object.bytes);
  }
  auto outcome = co_await context_.proposer.propose(make_proposal(command),
                                                    context_.loop.now() + kJobProposeWait);
  if (!outcome) co_return with_context(outcome.error(), "forgetting deleted segments");
  for (const state::SegmentInfo& one : deleted) waiting_.erase(one.number);
  co_return Result<void>{};
}

}  // namespace weir::engine
