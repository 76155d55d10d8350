#include "mirror/progress.h"

#include <algorithm>
#include <utility>

#include "base/narrow.h"
#include "record/varint.h"

namespace weir::mirror {
namespace {

/// Reads numbers until one is missing or out of its range; `ok` says whether that has happened.
struct Numbers {
  record::Cursor cursor;
  bool ok = true;

  std::int64_t next(std::int64_t least = 0, std::int64_t most = INT64_MAX) {
    std::int64_t value = 0;
    ok = ok && cursor.read_varlong(value) && value >= least && value <= most;
    return ok ? value : 0;
  }
};

bool apply_runs(Numbers& in, OffsetMap& map) {
  map.cut(Offset(in.next()));
  Run last;
  for (std::int64_t left = in.next(); left > 0; --left) {
    Run run;
    run.source.value = last.source_end().value + in.next(0, INT64_MAX - last.source_end().value);
    run.target.value = last.target_end().value + in.next(0, INT64_MAX - last.target_end().value);
    const std::int64_t count = in.next(-INT64_MAX);
    run.count = count < 0 ? -count : count;
    run.follows_hole = count < 0;
    if (!in.ok || !map.accepts(run)) return false;
    map.append(run);
    last = run;
  }
  return in.ok;
}

bool apply_entry(Numbers& in, ProgressTable& table) {
  Bytes name;
  if (!in.cursor.take(narrow<std::size_t>(in.next()), name) || !in.ok) return false;
  const PartitionIndex index(narrow<std::int32_t>(in.next(0, INT32_MAX)));
  Progress& progress = table[{std::string(as_text(name)), index}];
  progress.source_topic = static_cast<std::uint64_t>(in.next(INT64_MIN));
  progress.target_topic = static_cast<std::uint64_t>(in.next(INT64_MIN));
  progress.position = Offset(in.next());
  progress.end = Offset(in.next());
  progress.author.id = ProducerId(in.next(-1));
  progress.author.epoch = ProducerEpoch(narrow<std::int16_t>(in.next(0, INT16_MAX)));
  progress.author.origin = Offset(in.next());
  return apply_runs(in, progress.map) &&
         progress.map.source_before(progress.end).value_or(Offset(0)) <= progress.position;
}

}  // namespace

Offset Progress::planned_end() const {
  return map.empty() ? end : std::max(end, map.runs().back().target_end());
}

void Progress::confirm(Offset arrived) {
  if (arrived <= end) return;
  end = arrived;
  position = std::max(position, map.source_before(arrived).value_or(position));
}

Progress Progress::reversed() const {
  OffsetMap arrived = map;
  arrived.cut(end);
  return {.source_topic = target_topic,
          .target_topic = source_topic,
          .position = end,
          .end = position,
          .map = arrived.inverse()};
}

Translation Progress::translate(Offset source) const {
  Translation found = map.translate(source).value_or(Translation{end});
  found.offset = std::min(found.offset, end);
  return found;
}

void append_entry(std::vector<std::byte>& out, const client::TopicPartition& at,
                  const Progress& progress, Offset from) {
  const std::vector<Run> runs = progress.map.from(from);
  record::append_varint(out, std::ssize(at.topic));
  const Bytes name = as_bytes(at.topic);
  out.insert(out.end(), name.begin(), name.end());
  for (const std::int64_t number : std::initializer_list<std::int64_t>{
           at.partition.value, static_cast<std::int64_t>(progress.source_topic),
           static_cast<std::int64_t>(progress.target_topic), progress.position.value,
           progress.end.value, progress.author.id.value, progress.author.epoch.value,
           progress.author.origin.value, from.value, std::ssize(runs)})
    record::append_varint(out, number);
  Run last;
  for (const Run& run : runs) {
    record::append_varint(out, run.source.value - last.source_end().value);
    record::append_varint(out, run.target.value - last.target_end().value);
    record::append_varint(out, run.follows_hole ? -run.count : run.count);
    last = run;
  }
}

Result<void> apply_entries(Bytes entries, ProgressTable& table) {
  for (Numbers in{record::Cursor(entries)}; in.cursor.remaining() > 0;)
    if (!apply_entry(in, table)) return fail(ErrorCode::corrupt, "an entry does not parse");
  return {};
}

}  // namespace weir::mirror
