// weir verify and weir gc.
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <span>

#include "base/units.h"
#include "cli/bucket_session.h"
#include "cli/inspect.h"
#include "cli/table.h"
#include "engine/audit/auditor.h"
#include "engine/audit/explain.h"

namespace weir::cli {
namespace {

namespace json = boost::json;
namespace audit = engine::audit;

Result<void> print_line(BucketSession& session, const json::object& object) {
  return session.console.out(json::serialize(object) + "\n");
}

/// All records of an object that is lost as a whole; a reader must be moved past each range.
std::span<const audit::SpanUse> lost_spans(const audit::Auditor& auditor,
                                           const audit::Finding& finding) {
  using Kind = audit::FindingKind;
  if (finding.kind != Kind::missing_object && finding.kind != Kind::wrong_size &&
      finding.kind != Kind::damaged_segment)
    return {};
  const auto used = auditor.references().segments.find(finding.object);
  if (used == auditor.references().segments.end()) return {};
  return used->second.spans;
}

Result<void> print_finding(BucketSession& session, const audit::Auditor& auditor,
                           const audit::Finding& finding) {
  const state::State& state = auditor.walk().state();
  std::string text = finding.sentence + "\n";
  json::array affected;
  for (const audit::SpanUse& span : lost_spans(auditor, finding)) {
    text += "  " + audit::describe(state, std::vector{span}) + "\n";
    if (const api::TopicInfo* topic = state.topic(span.at.topic))
      affected.push_back(json::object{{"topic", json_text(topic->name)},
                                      {"partition", span.at.partition.value},
                                      {"first", span.base.value},
                                      {"last", span.last().value}});
  }
  if (!session.json()) return session.console.out(text);
  json::object object{{"kind", json_text(audit::to_string(finding.kind))},
                      {"object", json_text(finding.object)},
                      {"sentence", json_text(finding.sentence)}};
  if (!finding.region.empty()) object["region"] = json_text(finding.region);
  if (finding.offset) object["offset"] = finding.offset->value;
  if (!affected.empty()) object["affected"] = std::move(affected);
  return print_line(session, object);
}

/// What the cluster holds, in the terms of its users.
struct Holdings {
  std::uint64_t topics = 0;
  std::uint64_t partitions = 0;
  /// Records are counted by offsets, which includes those that compaction has removed.
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
};

Holdings holdings_of(const state::State& state) {
  Holdings all;
  state.visit_topics("", [&](const api::TopicInfo& topic) {
    ++all.topics;
    for (std::int32_t i = 0; i < topic.partitions; ++i) {
      const auto partition = state.partition({topic.id, PartitionIndex(i)});
      if (!partition) continue;
      ++all.partitions;
      all.records += static_cast<std::uint64_t>(partition->end.value - partition->start.value);
      all.bytes += partition->bytes;
    }
    return true;
  });
  return all;
}

std::string plain_summary(const BucketSession& session, const audit::AuditReport& report,
                          const Holdings& all) {
  if (!report.complete)
    return "the log could not be followed to its end, so data objects were not checked\n";
  const std::string text =
      counted(all.topics, "topic") + ", " + counted(all.partitions, "partition") + ", " +
      counted(all.records, "record") + " (counted by offsets) in " + counted(all.bytes, "byte");
  if (!report.findings.empty()) return text + ": what is wrong is said above\n";
  return text + (session.settings.flag("quick") ? ": all there, not read\n" : ": all readable\n");
}

Result<void> print_summary(BucketSession& session, const audit::AuditReport& report,
                           const Holdings& all) {
  if (session.json())
    return print_line(session, {{"findings", report.findings.size()},
                                {"complete", report.complete},
                                {"floor", report.floor.value},
                                {"next", report.next.value},
                                {"entries", report.entries},
                                {"snapshots", report.snapshots},
                                {"segments", report.segments},
                                {"inline_objects", report.inline_objects},
                                {"spans", report.spans},
                                {"regions_checked", report.checked.regions},
                                {"bytes_checked", report.checked.bytes},
                                {"awaiting_deletion", report.awaiting_deletion},
                                {"maybe_in_flight", report.maybe_in_flight},
                                {"topics", all.topics},
                                {"partitions", all.partitions},
                                {"records", all.records},
                                {"bytes", all.bytes}});
  std::string text = "log positions " + std::to_string(report.floor.value) + " to " +
                     std::to_string(report.next.value) + ", " + std::to_string(report.snapshots) +
                     " snapshots, " + std::to_string(report.segments) + " segments, " +
                     std::to_string(report.inline_objects) + " inline objects, " +
                     std::to_string(report.spans) + " spans; " +
                     std::to_string(report.checked.regions) + " regions of " +
                     std::to_string(report.checked.bytes) + " bytes checked; " +
                     std::to_string(report.awaiting_deletion) + " objects await deletion, " +
                     std::to_string(report.maybe_in_flight) + " may be in flight\n";
  text += plain_summary(session, report, all);
  text +=
      report.findings.empty() ? "no findings\n" : counted(report.findings.size(), "finding") + "\n";
  return session.console.out(text);
}

Result<void> print_explanation(BucketSession& session, const audit::Explanation& e) {
  if (session.json())
    return print_line(session, {{"object", json_text(e.object)},
                                {"kind", json_text(engine::to_string(e.kind))},
                                {"bytes", e.bytes},
                                {"fate", json_text(audit::to_string(e.fate))},
                                {"reason", json_text(e.reason)},
                                {"sentence", json_text(e.sentence)}});
  return session.console.out(std::string(audit::to_string(e.fate)) + "  " + e.object + " (" +
                             std::to_string(e.bytes) + " bytes): " + e.sentence + "\n");
}

}  // namespace

rt::Task<ExitStatus> verify_bucket(BucketSession& session) {
  if (!session.log) co_return session.fail_without_log();
  audit::Auditor auditor({session.store, *session.log},
                         {.read_data = !session.settings.flag("quick")});
  auto report = co_await auditor.run();
  if (!report) co_return session.fail(report.error());
  for (const audit::Finding& finding : report->findings)
    if (auto printed = print_finding(session, auditor, finding); !printed)
      co_return session.fail(printed.error());
  (void)print_summary(session, *report, holdings_of(auditor.walk().state()));
  bool clean = report->complete && report->findings.empty();
  co_return clean ? ExitStatus::success : ExitStatus::failed;
}

rt::Task<ExitStatus> explain_garbage(BucketSession& session) {
  if (!session.log) co_return session.fail_without_log();
  audit::Auditor auditor({session.store, *session.log}, {.read_data = false});
  auto report = co_await auditor.run();
  if (!report) co_return session.fail(report.error());
  if (!report->complete) {
    session.console.err(
        "weir gc: the log cannot be followed to its end, so nothing can be said about what is "
        "needed; `weir verify` says why\n");
    co_return ExitStatus::failed;
  }
  std::array<std::uint64_t, 4> bytes{}, objects{};
  for (const audit::Explanation& e :
       audit::explain(auditor.inventory(), auditor.walk(), auditor.references())) {
    if (auto printed = print_explanation(session, e); !printed)
      co_return session.fail(printed.error());
    bytes[static_cast<std::size_t>(e.fate)] += e.bytes;
    ++objects[static_cast<std::size_t>(e.fate)];
  }
  if (!session.json()) {
    Table table({"FATE", "OBJECTS", "BYTES"});
    for (std::size_t i = 0; i < bytes.size(); ++i)
      table.add({std::string(audit::to_string(static_cast<audit::Fate>(i))),
                 std::to_string(objects[i]), std::to_string(bytes[i])});
    (void)session.console.out(table.text());
  }
  if (!session.settings.flag("dry-run"))
    session.console.err("weir gc: nothing was deleted; brokers do that by themselves\n");
  if (!report->findings.empty())
    session.console.err("weir gc: there are findings; `weir verify` shows them\n");
  co_return ExitStatus::success;
}

}  // namespace weir::cli
