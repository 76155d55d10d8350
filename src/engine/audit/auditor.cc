#include "engine/audit/auditor.h"

#include "engine/jobs/destruction_guard.h"

namespace weir::engine::audit {

namespace {

Finding missing(const std::string& name, const state::State& state, const UsedObject& used) {
  const SpanUse& first = used.spans.front();
  return {.kind = FindingKind::missing_object,
          .object = name,
          .region = describe(state, first.at),
          .offset = first.base,
          .sentence = name + " is missing though the log names it for " +
                      describe(state, used.spans) +
                      "; restore it from a copy of the store, else these records are lost"};
}

}  // namespace

rt::Task<Result<AuditReport>> Auditor::run() {
  auto inventory = co_await take_inventory(parts_.store);
  if (!inventory) co_return std::unexpected(inventory.error());
  inventory_ = std::move(*inventory);
  WEIR_CO_TRY(co_await walk_.run(inventory_));
  if (walk_.complete()) {
    references_ = references_of(walk_.state());
    // The horizon must be as old as the references: a later one has passed segments that they lack.
    const Position horizon = walk_.state().horizon();
    check_state(walk_.state(), references_, report_.findings);
    WEIR_CO_TRY(co_await check_segments());
    WEIR_CO_TRY(co_await check_inlines());
    WEIR_CO_TRY(co_await report_missing());
    WEIR_CO_TRY(co_await report_unreferenced(horizon));
  }
  report_.complete = walk_.complete();
  report_.floor = walk_.floor();
  report_.next = walk_.next();
  report_.entries = walk_.entries();
  report_.snapshots = walk_.snapshots().size();
  report_.segments = references_.segments.size();
  report_.inline_objects = references_.inlines.size();
  report_.spans = references_.spans;
  report_.awaiting_deletion = references_.awaiting_deletion.size();
  co_return report_;
}

rt::Task<Result<void>> Auditor::check_segments() {
  for (const auto& [name, used] : references_.segments)
    WEIR_CO_TRY(co_await check_one_segment(name, used));
  co_return Result<void>{};
}

rt::Task<Result<void>> Auditor::check_one_segment(const std::string& name, const UsedObject& used) {
  if (!options_.read_data) {
    auto head = co_await parts_.store.head(name);
    if (!head && head.error().is(ErrorCode::not_found)) {
      missing_segments_.push_back(name);
    } else if (!head) {
      co_return with_context(head.error(), name);
    } else if (head->size != used.object.bytes) {
      report_.findings.push_back(
          {.kind = FindingKind::wrong_size,
           .object = name,
           .offset = used.spans.front().base,
           .sentence = name + " has " + std::to_string(head->size) + " bytes instead of the " +
                       std::to_string(used.object.bytes) + " that were committed"});
    }
    co_return Result<void>{};
  }
  auto bytes = co_await loader_.read_whole(used.object);
  if (!bytes && bytes.error().is(ErrorCode::not_found)) {
    missing_segments_.push_back(name);
    co_return Result<void>{};
  }
  if (!bytes) co_return with_context(bytes.error(), name);
  check_segment(name, *bytes, {walk_.state(), &used}, report_.findings, report_.checked);
  co_return Result<void>{};
}

rt::Task<Result<void>> Auditor::check_inlines() {
  if (!options_.read_data) co_return Result<void>{};  // The walk has seen that they are there.
  for (const auto& [position, used] : references_.inlines) {
    const std::string name = loader_.name_of(used.object);
    const auto entry = co_await loader_.read_entry(position);
    if (!entry) co_return with_context(entry.error(), name);
    if (entry->is_gone()) {
      missing_entries_.push_back(position);
      continue;
    }
    const Result<state::EntryView>& view = entry->view;
    if (view) {
      check_inline(name, *view, {walk_.state(), &used}, report_.findings, report_.checked);
      continue;
    }
    report_.findings.push_back(
        {.kind = FindingKind::damaged_region,
         .object = name,
         .region = describe(walk_.state(), used.spans.front().at),
         .offset = used.spans.front().base,
         .sentence = name + " is damaged (" + view.error().message +
                     ") and holds records inline: " + describe(walk_.state(), used.spans)});
  }
  co_return Result<void>{};
}

/// What was not there may have been replaced while we read: only what the newest state still names
/// is missing.
rt::Task<Result<void>> Auditor::report_missing() {
  if (missing_segments_.empty() && missing_entries_.empty()) co_return Result<void>{};
  WEIR_CO_TRY(co_await walk_.catch_up());
  References now = references_of(walk_.state());
  for (const std::string& name : missing_segments_)
    if (auto used = now.segments.find(name); used != now.segments.end())
      report_.findings.push_back(missing(name, walk_.state(), used->second));
  for (Position position : missing_entries_)
    if (auto used = now.inlines.find(position); used != now.inlines.end())
      report_.findings.push_back(
          missing(loader_.name_of(used->second.object), walk_.state(), used->second));
  co_return Result<void>{};
}

rt::Task<Result<void>> Auditor::report_unreferenced(Position horizon) {
  std::vector<std::string> gone;
  for (const auto& [name, object] : inventory_.objects) {
    if (name == kDeletionStoppedName) {
      report_.findings.push_back({.kind = FindingKind::deletion_stopped,
                                  .object = name,
                                  .sentence = name + ": " + std::string(kDeletionStoppedRemedy)});
    } else if (object.identity.kind == ObjectKind::foreign) {
      report_.findings.push_back(
          {.kind = FindingKind::foreign_object,
           .object = name,
           .sentence =
               name +
               " has a name that weir does not give; nothing reads or removes it. Move it out of "
               "the store if it is not needed there"});
    } else if (object.identity.kind == ObjectKind::segment && !references_.knows(name)) {
      if (object.identity.position >= horizon) {
        ++report_.maybe_in_flight;
        continue;
      }
      // Brokers may have deleted and forgotten it since the listing.
      auto head = co_await parts_.store.head(name);
      if (!head && !head.error().is(ErrorCode::not_found))
        co_return with_context(head.error(), name);
      if (!head) {
        gone.push_back(name);
        continue;
      }
      report_.findings.push_back(
          {.kind = FindingKind::orphan,
           .object = name,
           .sentence =
               name + " (" + std::to_string(object.bytes) +
               " bytes) is an orphan: nothing names it, and "
               "it was born at position " +
               std::to_string(object.identity.position.value) + ", before the horizon " +
               std::to_string(horizon.value) +
               ", so nothing can name it any more; brokers remove it at their next collection"});
    }
  }
  for (const std::string& name : gone) inventory_.objects.erase(name);
  co_return Result<void>{};
}

}  // namespace weir::engine::audit
