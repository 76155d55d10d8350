// `weir diff`: its options, and what it prints. The work is done in `mirror`.
#include <boost/json/object.hpp>

#include "cli/json_line.h"
#include "cli/limits.h"
#include "cli/pair_commands.h"
#include "cli/printable.h"
#include "cli/table.h"
#include "mirror/diff.h"

namespace weir::cli {
namespace {

using mirror::Finding;
using mirror::kA;
using mirror::kB;

constexpr std::array kSideWords = {"source", "target"};
/// As with diff(1), trouble has the status of a wrong command line.
constexpr ExitStatus kTrouble = ExitStatus::usage;

std::string shown(const mirror::Excerpt& excerpt) {
  if (excerpt.bytes < 0) return "null";
  std::string escaped;
  for (const char c : excerpt.start)
    escaped.append(c == '"' || c == '\\' ? 1 : 0, '\\').push_back(c);
  std::string text = "\"" + printable(escaped) + "\"";
  if (excerpt.bytes > std::ssize(excerpt.start))
    text += "… (" + std::to_string(excerpt.bytes) + " bytes)";
  return text;
}

boost::json::value json_of(const mirror::Excerpt& excerpt) {
  if (excerpt.bytes < 0) return nullptr;
  return boost::json::object{{"start", json_text(excerpt.start)}, {"bytes", excerpt.bytes}};
}

/// Names the parts in which two records differ.
std::string differing_parts(const mirror::Digest& a, const mirror::Digest& b, bool timestamps) {
  std::string parts;
  const auto add = [&](bool differs, const char* part) {
    if (differs) parts.append(parts.empty() ? "" : ", ").append(part);
  };
  add(a.key.hash != b.key.hash, "key");
  add(a.value.hash != b.value.hash, "value");
  add(a.headers != b.headers, "headers");
  add(timestamps && a.timestamp != b.timestamp, "timestamp");
  return parts;
}

class Printer final : public mirror::DiffObserver {
 public:
  explicit Printer(Session& session)
      : session_(session),
        left_(session.settings.integer("limit")),
        reported_(session.cluster.loop().now()) {}

  void topic_differs(const std::string& topic, std::array<std::int32_t, 2> partitions) override;
  void record_differs(const client::TopicPartition& at, const Finding& finding) override;
  void records_deleted(const client::TopicPartition& at, std::size_t side,
                       std::uint64_t count) override;
  void report(const mirror::DiffSummary& so_far) override;
  /// Prints the last lines, and returns whether the clusters differ.
  bool conclude(const mirror::DiffSummary& summary);

 private:
  bool may_delete(std::size_t side) const {
    const Settings& settings = session_.settings;
    return settings.has("allow-deleted") && settings.text("allow-deleted") != kSideWords[1 - side];
  }
  void print(const client::TopicPartition& at, const Finding& finding, const std::string& word);

  Session& session_;
  std::int64_t left_;
  MonoTime reported_;
  std::uint64_t topics_ = 0;
  std::uint64_t tolerated_ = 0;
  std::uint64_t only_timestamps_ = 0;
  std::map<std::string, std::uint64_t> counts_;
};

void Printer::topic_differs(const std::string& topic, std::array<std::int32_t, 2> partitions) {
  ++topics_;
  if (session_.json()) {
    (void)print_json(session_, {{"kind", "partitions"},
                                {"topic", json_text(topic)},
                                {"source", partitions[kA]},
                                {"target", partitions[kB]}});
    return;
  }
  std::string what = "has " + counted(static_cast<std::uint64_t>(partitions[kA]), "partition") +
                     " in the source and " + std::to_string(partitions[kB]) + " in the target";
  if (partitions[kA] == 0) what = "is only in the target";
  if (partitions[kB] == 0) what = "is only in the source";
  (void)session_.console.out("topic " + printable(topic) + " " + what + "\n");
}

void Printer::record_differs(const client::TopicPartition& at, const Finding& finding) {
  if (finding.kind == Finding::Kind::behind && session_.settings.flag("allow-behind")) {
    ++tolerated_;
    return;
  }
  const auto& [a, b] = finding.records;
  const std::string word = !b                                     ? "missing"
                           : !a                                   ? "extra"
                           : finding.kind == Finding::Kind::moved ? "moved"
                                                                  : "different";
  ++counts_[word];
  if (word == "different" && differing_parts(*a, *b, false).empty()) ++only_timestamps_;
  if (left_-- > 0) print(at, finding, word);
}

void Printer::records_deleted(const client::TopicPartition& at, std::size_t side,
                              std::uint64_t count) {
  if (may_delete(side) || left_-- <= 0) return;
  if (session_.json())
    (void)print_json(session_, {{"kind", "deleted"},
                                {"topic", json_text(at.topic)},
                                {"partition", at.partition.value},
                                {"side", kSideWords[side]},
                                {"records", count}});
  else
    (void)session_.console.out(printable(at.topic) + " partition " +
                               std::to_string(at.partition.value) + ": the " + kSideWords[side] +
                               " has deleted " + counted(count, "record") + " that the " +
                               kSideWords[1 - side] + " still holds\n");
}

void Printer::print(const client::TopicPartition& at, const Finding& finding,
                    const std::string& word) {
  const bool at_end = finding.kind == Finding::Kind::behind;
  boost::json::object object{{"kind", word},
                             {"topic", json_text(at.topic)},
                             {"partition", at.partition.value},
                             {"at_end", at_end}};
  std::string text = printable(at.topic) + " partition " + std::to_string(at.partition.value) +
                     ": " + word + (at_end ? " at the end" : "");
  if (finding.kind == Finding::Kind::different) {
    const std::string parts = differing_parts(*finding.records[kA], *finding.records[kB],
                                              !session_.settings.flag("ignore-timestamps"));
    object["parts"] = parts;
    text += " " + parts;
  }
  for (const std::size_t side : {kA, kB}) {
    const std::optional<mirror::Digest>& record = finding.records[side];
    if (!record) continue;
    object[kSideWords[side]] = boost::json::object{{"offset", record->offset.value},
                                                   {"timestamp", record->timestamp.value},
                                                   {"key", json_of(record->key)},
                                                   {"value", json_of(record->value)}};
    text += std::string("\n  ") + kSideWords[side] + " offset " +
            std::to_string(record->offset.value) + ", timestamp " +
            std::to_string(record->timestamp.value) + ", key " + shown(record->key) + ", value " +
            shown(record->value);
  }
  (void)(session_.json() ? print_json(session_, object) : session_.console.out(text + "\n"));
}

void Printer::report(const mirror::DiffSummary& so_far) {
  (void)session_.console.flush();
  const MonoTime now = session_.cluster.loop().now();
  if (now - reported_ < 2 * kSilenceMax) return;
  reported_ = now;
  session_.note(counted(so_far.partitions, "partition") + " done, " +
                counted(so_far.records_read, "record") + " read");
}

bool Printer::conclude(const mirror::DiffSummary& summary) {
  const bool records_differ = !counts_.empty();
  const auto has_lost = [&](std::size_t side) {
    return summary.counts.deleted[side] > 0 && !may_delete(side);
  };
  const bool differs = records_differ || topics_ > 0 || has_lost(kA) || has_lost(kB);
  boost::json::object object{{"kind", "summary"},
                             {"same", !differs},
                             {"topics", summary.topics},
                             {"partitions", summary.partitions},
                             {"equal", summary.counts.equal},
                             {"compacted", summary.counts.compacted},
                             {"deleted_in_source", summary.counts.deleted[kA]},
                             {"deleted_in_target", summary.counts.deleted[kB]},
                             {"behind", tolerated_}};
  std::string text = std::string(differs ? "different: " : "same: ") +
                     counted(summary.topics, "topic") + ", " +
                     counted(summary.partitions, "partition") + ", " +
                     counted(summary.counts.equal, "equal record");
  for (const char* word : {"missing", "extra", "different", "moved"}) {
    object[word] = counts_[word];
    if (counts_[word] > 0) text += ", " + std::to_string(counts_[word]) + " " + word;
  }
  for (const std::size_t side : {kA, kB})
    if (summary.counts.deleted[side] > 0)
      text += ", " + std::to_string(summary.counts.deleted[side]) + " deleted in the " +
              kSideWords[side];
  if (summary.counts.compacted > 0)
    text += ", " + std::to_string(summary.counts.compacted) + " compacted away on one side";
  if (tolerated_ > 0) text += ", " + std::to_string(tolerated_) + " not yet on both sides";
  (void)(session_.json() ? print_json(session_, object) : session_.console.out(text + "\n"));
  (void)session_.console.flush();
  if (left_ < 0) session_.note("not all records are shown; --limit shows more");
  for (const std::size_t side : {kA, kB})
    if (has_lost(side))
      session_.note(std::string("retention or a trim has deleted records in the ") +
                    kSideWords[side] + "; if nobody needs them there, --allow-deleted " +
                    (summary.counts.deleted[1 - side] > 0 ? "both" : kSideWords[side]) +
                    " accepts that");
  if (only_timestamps_ > 0)
    session_.note("some records differ only in their timestamps; --ignore-timestamps accepts that");
  if (records_differ && summary.overflowed)
    session_.note(
        "some records were judged before their partners could come; a larger --window "
        "waits longer");
  return differs;
}

}  // namespace

rt::Task<ExitStatus> diff_clusters(Session& session, client::Cluster& target) {
  const Settings& settings = session.settings;
  Printer printer(session);
  const Result<mirror::DiffSummary> summary =
      co_await mirror::run_diff({session.cluster, target},
                                {.topics = selection_of(settings, "topic"),
                                 .timestamps = !settings.flag("ignore-timestamps"),
                                 .order = !settings.flag("ignore-order"),
                                 .restored_copy = settings.flag("restored-copy"),
                                 .wait = settings.duration("wait").value_or(Duration::max()),
                                 .window = static_cast<std::size_t>(settings.integer("window")),
                                 .patience = settings.duration("timeout")},
                                printer);
  if (!summary) {
    note_pair_error(session, target, summary.error());
    co_return kTrouble;
  }
  co_return printer.conclude(*summary) ? ExitStatus::failed : ExitStatus::success;
}

}  // namespace weir::cli
