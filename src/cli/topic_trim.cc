// weir topic trim: deletes the records before a place. All partitions are checked before any is
// cut.
#include <algorithm>
#include <boost/json/object.hpp>

#include "base/narrow.h"
#include "cli/json_line.h"
#include "cli/stream_commands.h"
#include "cli/table.h"
#include "cli/topic_commands.h"
#include "client/partition_admin.h"

namespace weir::cli {
namespace {

rt::Task<Result<client::OffsetRanges>> ranges_meant(Session& session, Place place) {
  auto topic = co_await session.cluster.topic(session.names.front(), session.deadline());
  if (!topic) co_return std::unexpected(topic.error());
  std::vector<client::TopicPartition> all = client::partitions_of(*topic);
  if (session.settings.has("partition")) {
    const auto index = narrow<std::size_t>(session.settings.integer("partition"));
    if (index >= all.size())
      co_return fail(ErrorCode::not_found,
                     topic->name + " has no partition " + std::to_string(index));
    all = {all[index]};
  }
  if (place.kind == Place::Kind::offset && all.size() > 1)
    co_return fail(ErrorCode::precondition,
                   "an offset belongs to one partition; name it with --partition");
  co_return co_await client::offset_ranges(session.cluster, std::move(all), session.deadline());
}

void print(Session& session, const client::OffsetRanges& before,
           const client::PartitionNumbers& starts) {
  Table table({"TOPIC", "PARTITION", "BEFORE", "AFTER"});
  for (const auto& [at, range] : before) {
    const auto after = starts.find(at);
    if (after == starts.end()) continue;
    table.add({at.topic, std::to_string(at.partition.value), std::to_string(range.start.value),
               std::to_string(after->second)});
    if (session.json())
      (void)print_json(session, {{"topic", json_text(at.topic)},
                                 {"partition", at.partition.value},
                                 {"before", range.start.value},
                                 {"after", after->second},
                                 {"done", !session.settings.flag("dry-run")}});
  }
  if (!session.json()) (void)session.console.out(table.text());
}

rt::Task<Result<void>> trim(Session& session, Place place) {
  auto ranges = co_await ranges_meant(session, place);
  if (!ranges) co_return std::unexpected(ranges.error());
  client::Consumer consumer(session.cluster, {});
  Result<client::PartitionNumbers> starts;
  for (const auto& [at, range] : *ranges) {
    Result<Offset> offset = co_await offset_of(session, consumer, at, place);
    if (!offset) co_return std::unexpected(offset.error());
    if (place.kind == Place::Kind::offset && *offset > range.end)
      co_return fail(ErrorCode::precondition, "the partition ends at offset " +
                                                  std::to_string(range.end.value) +
                                                  "; --before end deletes all of it");
    // What arrives while the command runs stays.
    (*starts)[at] = std::clamp(*offset, range.start, range.end).value;
  }
  if (!session.settings.flag("dry-run"))
    starts = co_await client::delete_records(session.cluster, *starts, session.deadline());
  if (!starts && starts.error().is(ErrorCode::configuration))
    starts.error().message += "; a topic can be trimmed only while its cleanup.policy has delete";
  if (!starts) co_return std::unexpected(starts.error());
  print(session, *ranges, *starts);
  co_return Result<void>();
}

}  // namespace

rt::Task<ExitStatus> trim_topic(Session& session) {
  if (!session.settings.has("before"))
    co_return session.refuse({ErrorCode::invalid_argument, "--before is missing: up to where?"});
  Result<Place> place =
      parse_place(session.settings.text("before"), session.cluster.loop().wall_now());
  if (!place) co_return session.refuse(with_context(place.error(), "--before").error());
  Result<void> done = co_await trim(session, *place);
  co_return done ? ExitStatus::success : session.fail(done.error());
}

}  // namespace weir::cli
