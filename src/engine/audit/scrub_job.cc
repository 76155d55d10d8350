#include "engine/audit/scrub_job.h"

#include <algorithm>
#include <set>
#include <string>

#include "base/hash.h"
#include "base/narrow.h"
#include "engine/limits.h"
#include "engine/segment/segment.h"

#include "engine/maintenance/topic_cursor.h"

namespace weir::engine {

ScrubJob::ScrubJob(JobContext& context)
    : context_(context),
      pacer_(context.loop, {kScrubRequestsPerSecond, context.rules().scrub_bytes_per_second}, {}),
      objects_(
          context.metrics.counter("weir_scrub_objects_total", "Segments read by the scrubber")),
      bytes_(context.metrics.counter("weir_scrub_bytes_total", "Bytes read by the scrubber")),
      findings_(context.metrics.counter("weir_scrub_findings_total",
                                        "Objects or regions that the scrubber found damaged")),
      cycles_(context.metrics.counter("weir_scrub_cycles_total",
                                      "Times that the scrubber has been through all segments")),
      left_gauge_(context.metrics.gauge("weir_scrub_left_objects",
                                        "Segments left in this cycle of the scrubber")),
      last_findings_(context.metrics.gauge("weir_scrub_cycle_findings",
                                           "Findings of the cycle that is under way, or ended "
                                           "last")),
      loader_({.store = context.store,
               .log = context.log,
               .pace = [this](std::uint64_t bytes) { return pace(bytes); },
               .bytes = &bytes_}) {}

/// A large segment is worth many seconds, which a broker that stops must not wait for.
rt::Task<void> ScrubJob::keep_own_rate(std::uint64_t bytes) {
  const std::uint64_t per_second =
      std::max<std::uint64_t>(context_.rules().scrub_bytes_per_second, 1);
  do {
    const std::uint64_t part = std::min(bytes, per_second);
    co_await pacer_.take(part);
    bytes -= part;
  } while (bytes > 0 && !context_.stopping);
}

rt::Task<void> ScrubJob::pace(std::uint64_t bytes) {
  co_await keep_own_rate(bytes);
  co_await context_.pacer.take(bytes);
}

bool ScrubJob::is_needed(const Item& item) const {
  const state::ObjectRef& object = item.object;
  if (!object.is_inline)
    return context_.state()
               .segment_live_bytes(object.born, object.writer, object.counter)
               .value_or(0) > 0;
  bool named = false;
  context_.state().visit_spans(item.at, item.base, [&](const state::SpanInfo& span) {
    named = span.object.is_inline && span.object.position == object.position;
    return false;
  });
  return named;
}

rt::Task<void> ScrubJob::begin_cycle() {
  cycle_begun_ = context_.loop.now();
  cycle_findings_ = 0;
  co_await walk_segments(context_, [this](const state::SegmentInfo& segment) {
    if (segment.live_bytes > 0 && left_.size() < kScrubObjectsMax &&
        is_mine(context_, segment_name(segment.object)))
      left_.push_back({segment.object, {}, {}});
  });
  co_await find_inline();
  // Each broker begins elsewhere, so that one that is often restarted gets everywhere in time.
  if (left_.empty()) co_return;
  const std::uint64_t first =
      rendezvous_weight(as_bytes("scrub"), context_.proposer.incarnation().view()) % left_.size();
  co_await off_loop(context_, [&] {
    return std::rotate(left_.begin(), left_.begin() + narrow<std::ptrdiff_t>(first), left_.end());
  });
}

/// Queues each entry whose inline data a span names, once.
rt::Task<void> ScrubJob::find_inline() {
  std::set<Position> found;
  TopicCursor topics;
  std::size_t looked = 0;
  while (context_.state().oldest_inline() && context_.may_go_on()) {
    std::optional<api::TopicInfo> topic = topics.next(context_.state());
    if (!topic) break;
    for (std::int32_t p = 0; p < topic->partitions; ++p) {
      if (++looked % kPartitionsPerSlice == 0) co_await rt::yield(context_.loop);
      api::PartitionRef at{topic->id, PartitionIndex(p)};
      context_.state().visit_spans(at, Offset(0), [&](const state::SpanInfo& span) {
        bool take = span.object.is_inline && found.insert(span.object.position).second &&
                    is_mine(context_, loader_.name_of(span.object));
        if (take) left_.push_back({span.object, at, span.base});
        return left_.size() < kScrubObjectsMax;
      });
    }
  }
}

rt::Task<Result<bool>> ScrubJob::run_once() {
  if (left_.empty()) {
    MonoTime now = context_.loop.now();
    if (cycle_begun_ && now - *cycle_begun_ < context_.rules().scrub_interval) co_return false;
    co_await begin_cycle();
  }
  if (!left_.empty()) {
    Item item = left_.front();
    left_.pop_front();
    Result<void> scrubbed;
    if (is_needed(item))
      scrubbed = item.object.is_inline ? co_await scrub_inline(item) : co_await scrub_segment(item);
    if (!scrubbed) {
      // What the store keeps refusing must not keep the next cycle from beginning.
      if (context_.loop.now() - *cycle_begun_ < context_.rules().scrub_interval)
        left_.push_back(item);
      co_return std::unexpected(scrubbed.error());
    }
  }
  left_gauge_.set(narrow<std::int64_t>(left_.size()));
  last_findings_.set(narrow<std::int64_t>(cycle_findings_));
  if (left_.empty()) cycles_.add();
  co_return !left_.empty();
}

/// Reports an absent object if the newest state still names it. Otherwise it was just replaced.
rt::Task<Result<bool>> ScrubJob::report_if_missing(const Item& item) {
  WEIR_CO_TRY(co_await context_.follower.barrier(context_.loop.now() + kJobProposeWait));
  if (!is_needed(item)) co_return false;
  std::string name = loader_.name_of(item.object);
  report({.kind = audit::FindingKind::missing_object,
          .object = name,
          .sentence =
              name + " is missing though spans name it; restore it from a copy of the store, `weir "
                     "verify` says what it held"});
  co_return true;
}

/// Fails only if the log cannot be asked, which says nothing about the entry.
rt::Task<Result<void>> ScrubJob::scrub_inline(Item item) {
  const state::ObjectRef& object = item.object;
  const std::string name = loader_.name_of(object);
  co_await pace(0);
  const auto entry = co_await loader_.read_entry(object.position);
  if (!entry) co_return with_context(entry.error(), name);
  objects_.add();
  if (entry->is_gone()) {
    WEIR_CO_TRY(co_await report_if_missing(item));
    co_return Result<void>{};
  }
  const Result<state::EntryView>& view = entry->view;
  if (!view) {
    report({.kind = audit::FindingKind::damaged_entry,
            .object = name,
            .sentence = name + ": " + view.error().message});
    co_return Result<void>{};
  }
  // Its bytes count, though how many they are is known only now.
  co_await keep_own_rate(view->whole.size());
  if (inline_data(*view, object)) co_return Result<void>{};
  for (audit::Finding& finding : diagnose_inline(object, *view)) report(finding);
  co_return Result<void>{};
}

audit::Findings ScrubJob::diagnose_inline(const state::ObjectRef& object,
                                          const state::EntryView& entry) const {
  audit::Findings found;
  audit::CheckCounts counts;
  audit::References references = audit::references_of(context_.state());
  auto used = references.inlines.find(object.position);
  if (used != references.inlines.end())
    audit::check_inline(loader_.name_of(object), entry, {context_.state(), &used->second}, found,
                        counts);
  return found;
}

/// Fails only if the store cannot be asked, which says nothing about the object.
rt::Task<Result<void>> ScrubJob::scrub_segment(Item item) {
  const state::ObjectRef& object = item.object;
  std::string name = segment_name(object);
  const auto bytes = co_await loader_.read_whole(object);
  audit::Findings found;
  if (!bytes && bytes.error().is(ErrorCode::not_found)) {
    auto missing = co_await report_if_missing(item);
    if (!missing) co_return std::unexpected(missing.error());
    if (!*missing) co_return Result<void>{};
  } else if (!bytes) {
    co_return with_context(bytes.error(), name);
  } else {
    audit::CheckCounts counts;
    audit::SegmentCheck check(name, *bytes, {context_.state(), nullptr}, found, counts);
    while (check.step()) co_await rt::yield(context_.loop);
    if (!found.empty() || bytes->size() != object.bytes) found = diagnose_segment(name, *bytes);
  }
  objects_.add();
  for (audit::Finding& finding : found) report(finding);
  co_return Result<void>{};
}

/// Checks again with what the state knows of the object, so that findings name offsets. This is
/// rare, so it may look through all spans.
audit::Findings ScrubJob::diagnose_segment(const std::string& name,
                                           const SharedBytes& bytes) const {
  audit::Findings found;
  audit::CheckCounts counts;
  audit::References references = audit::references_of(context_.state());
  auto used = references.segments.find(name);
  if (used != references.segments.end())
    audit::check_segment(name, bytes, {context_.state(), &used->second}, found, counts);
  return found;
}

void ScrubJob::report(const audit::Finding& finding) {
  findings_.add();
  ++cycle_findings_;
  context_.logger.error("scrub_finding", {{"kind", audit::to_string(finding.kind)},
                                          {"object", finding.object},
                                          {"region", finding.region},
                                          {"offset", finding.offset.value_or(Offset(-1)).value},
                                          {"finding", finding.sentence}});
}

}  // namespace weir::engine
