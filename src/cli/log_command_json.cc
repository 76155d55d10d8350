// What the commands of a log entry say, in the fields that a person asks about. Those that are not
// here are shown by name and size.
#include <array>
#include <boost/json/array.hpp>
#include <chrono>
#include <cstdio>

#include "cli/inspect.h"
#include "serial/reader.h"
#include "state/commands/dispatch.h"
#include "state/spans.h"

namespace weir::cli {
namespace {

namespace json = boost::json;
using namespace state::command;

/// What a command body may take in memory when it is shown.
constexpr std::size_t kCommandMemoryMax = std::size_t{64} << 20;

/// Where a description is written.
struct Out {
  json::object& json;
  std::string& text;
  TopicNames& names;

  std::string topic(const TopicId& id) const {
    auto found = names.find(id);
    return found == names.end() ? id.hex() : found->second;
  }
  json::object topic_json(const TopicId& id) const {
    json::object out{{"topic_id", json_text(id.hex())}};
    if (auto found = names.find(id); found != names.end()) out["topic"] = json_text(found->second);
    return out;
  }
  void line(const std::string& words) const { text.append("\n      ").append(words); }
};

template <class Item>
void add_guards(const Item& in, json::object& item) {
  if (in.guard_config_version >= 0) item["guard_config_version"] = in.guard_config_version;
  if (in.guard_defaults_version >= 0) item["guard_defaults_version"] = in.guard_defaults_version;
}

void describe_writer(const Uuid& writer, const Out& out) {
  if (writer.is_nil()) return;
  out.json["segment_writer"] = json_text(writer.hex());
  out.line("in a segment written by " + writer.hex());
}

template <class Command>
std::string pair_text(const Command& in) {
  return "producer " + std::to_string(in.producer_id) + " epoch " +
         std::to_string(in.producer_epoch);
}

/// Describes the number by which a write names its transaction (state/spans.h), and returns the
/// words for it.
std::string add_transaction(std::uint64_t number, json::object& item) {
  if (number == state::kNoTransaction) return {};
  item["transactional"] = true;
  if (number == state::kAnyTransaction) return ", in a transaction";
  const std::uint64_t began = number - state::transaction_begun_at(Position(0));
  item["transaction_began"] = began;
  return ", in the transaction that began at position " + std::to_string(began);
}

template <class Command>
void describe_claim(const Command& in, const Out& out) {
  out.json["transactional_id"] = json_text(in.transactional_id);
  out.json["producer_id"] = in.producer_id;
  out.json["producer_epoch"] = in.producer_epoch;
  out.line("transactional id " + in.transactional_id + ", " +
           (in.producer_id < 0 ? "a new instance" : pair_text(in)));
}

void describe(const InitTransactionalId& in, const Out& out) {
  describe_claim(in, out);
  out.json["timeout_ms"] = in.timeout_ms;
  out.json["guard_opened"] = in.guard_opened;
  out.line("time-out " + std::to_string(in.timeout_ms) + " ms");
}

void describe(const BeginTransaction& in, const Out& out) {
  describe_claim(in, out);
  out.json["guard_began"] = in.guard_began;
}

void describe(const EndTransaction& in, const std::vector<state::NewSpan>& markers,
              const Out& out) {
  constexpr std::array<const char*, 3> kEnders{"broker", "client of the first protocol",
                                               "client of the second protocol"};
  const auto index = static_cast<std::uint8_t>(in.ended_by);
  const std::string ender = index < kEnders.size() ? kEnders[index] : "stranger";
  describe_claim(in, out);
  out.json["guard_began"] = in.guard_began;
  out.json["commit"] = in.commit;
  out.json["ended_by"] = json_text(ender);
  out.line((in.commit ? "commit by a " : "abort by a ") + ender);
  json::array list;
  for (const state::NewSpan& marker : markers) {
    json::object item = out.topic_json(marker.at.topic);
    item["partition"] = marker.at.partition.value;
    item["timestamp_ms"] = marker.max_timestamp_ms;
    list.push_back(std::move(item));
    out.line("topic " + out.topic(marker.at.topic) + " partition " +
             std::to_string(marker.at.partition.value) + ": marker");
  }
  out.json["markers"] = std::move(list);
}

void describe(const ExpireTransactionalIds& in, const Out& out) {
  json::array list;
  for (const auto& id : in.ids) {
    list.push_back(
        json::object{{"producer_id", id.producer_id}, {"guard_changed", id.guard_changed}});
    out.line("the transactional id of producer " + std::to_string(id.producer_id));
  }
  out.json["ids"] = std::move(list);
}

void describe(const RaiseFeatureLevel& in, const Out& out) {
  out.json["feature_level"] = in.feature_level;
  out.line("to level " + std::to_string(in.feature_level));
}

void describe(const Genesis& in, const Out& out) {
  out.json["feature_level"] = in.feature_level;
  out.json["cluster_id"] = json_text(in.cluster_id);
  out.line("cluster " + in.cluster_id + ", made at " + utc_text(in.created_ms));
}

void describe(const RegisterBroker& in, const Out& out) {
  json::array endpoints;
  std::string where;
  for (const auto& at : in.endpoints) {
    std::string address = at.host + ":" + std::to_string(at.port);
    where.append(" ").append(address);
    endpoints.push_back(json_text(address));
  }
  out.json["version"] = json_text(in.software_version);
  out.json["feature_level_max"] = in.feature_level_max;
  out.json["endpoints"] = std::move(endpoints);
  out.line("version " + in.software_version + ", at" + where);
}

void describe(const CreateTopics& in, const Out& out) {
  json::array topics;
  for (const auto& topic : in.topics) {
    out.names[topic.topic_id] = topic.name;
    json::object item = out.topic_json(topic.topic_id);
    item["partitions"] = topic.partitions;
    topics.push_back(std::move(item));
    out.line("topic " + topic.name + ", id " + topic.topic_id.hex() + ", " +
             std::to_string(topic.partitions) + " partitions");
  }
  out.json["topics"] = std::move(topics);
}

void describe(const DeleteTopics& in, const Out& out) {
  json::array topics;
  for (const Uuid& id : in.topic_ids) {
    topics.push_back(out.topic_json(id));
    out.line("topic " + out.topic(id));
  }
  out.json["topics"] = std::move(topics);
}

void describe(const CreatePartitions& in, const Out& out) {
  json::array topics;
  for (const auto& topic : in.topics) {
    json::object item = out.topic_json(topic.topic_id);
    item["partitions"] = topic.partitions;
    topics.push_back(std::move(item));
    out.line("topic " + out.topic(topic.topic_id) + " to " + std::to_string(topic.partitions));
  }
  out.json["topics"] = std::move(topics);
}

void describe(const AdvanceStart& in, const Out& out) {
  json::array list;
  for (const auto& at : in.partitions) {
    json::object item = out.topic_json(at.topic_id);
    item["partition"] = at.partition;
    item["start_offset"] = at.start_offset;
    add_guards(at, item);
    list.push_back(std::move(item));
    out.line("topic " + out.topic(at.topic_id) + " partition " + std::to_string(at.partition) +
             ": from offset " + std::to_string(at.start_offset));
  }
  out.json["partitions"] = std::move(list);
}

void describe(const NoteSnapshot& in, const Out& out) {
  out.json["snapshot_position"] = in.snapshot_position;
  out.json["snapshot_bytes"] = in.bytes;
  out.line("at position " + std::to_string(in.snapshot_position) + ", " + std::to_string(in.bytes) +
           " bytes");
}

void describe(const AdvanceHorizon& in, const Out& out) {
  out.json["horizon"] = in.horizon;
  out.line("to position " + std::to_string(in.horizon));
}

void describe(const AdvanceClock& in, const Out& out) {
  out.json["wall_ms"] = in.wall_ms;
  out.json["wall"] = json_text(utc_text(in.wall_ms));
  out.line("to " + utc_text(in.wall_ms));
}

void describe(const CommitOffsets& in, const Out& out) {
  out.json["group"] = json_text(in.group_id);
  json::array list;
  for (const auto& topic : in.topics)
    for (const auto& partition : topic.partitions) {
      json::object item = out.topic_json(topic.topic_id);
      item["partition"] = partition.partition;
      item["offset"] = partition.offset;
      list.push_back(std::move(item));
      out.line("group " + in.group_id + ", topic " + out.topic(topic.topic_id) + " partition " +
               std::to_string(partition.partition) + ": offset " +
               std::to_string(partition.offset));
    }
  out.json["offsets"] = std::move(list);
  if (in.transaction == 0) return;
  out.json["producer_id"] = in.producer_id;
  out.json["producer_epoch"] = in.producer_epoch;
  out.line(pair_text(in) + add_transaction(static_cast<std::uint64_t>(in.transaction), out.json));
}

void describe(const JoinGroup& in, const Out& out) {
  out.json["group"] = json_text(in.group_id);
  out.json["client_id"] = json_text(in.client_id);
  out.line("group " + in.group_id + ", client " + in.client_id + " at " + in.client_host);
}

void describe(const ConsumerGroupHeartbeat& in, const Out& out) {
  out.json["group"] = json_text(in.group_id);
  out.json["member"] = json_text(in.member_id);
  out.json["member_epoch"] = in.member_epoch;
  out.line("group " + in.group_id + ", member " + in.member_id + ", epoch " +
           std::to_string(in.member_epoch));
}

void describe(const ReplaceSpans& in, const Out& out) {
  json::array list;
  for (const auto& run : in.runs) {
    json::object item = out.topic_json(run.topic_id);
    item["partition"] = run.partition;
    item["base_offset"] = run.base_offset;
    item["end_offset"] = run.end_offset;
    add_guards(run, item);
    if (run.compacted_to >= 0) item["compacted_to"] = run.compacted_to;
    if (run.without_aborted) item["without_aborted"] = true;
    list.push_back(std::move(item));
    out.line("topic " + out.topic(run.topic_id) + " partition " + std::to_string(run.partition) +
             ": offsets " + std::to_string(run.base_offset) + " to " +
             std::to_string(run.end_offset - 1) +
             (run.without_aborted ? ", without aborted records" : ""));
  }
  out.json["segment_bytes"] = in.segment_bytes;
  describe_writer(in.segment_writer, out);
  out.json["runs"] = std::move(list);
}

void describe(const AppendSpans& in, const std::vector<state::NewSpan>& spans, const Out& out) {
  bool is_inline = in.segment_born_position < 0;
  out.json["inline"] = is_inline;
  if (!is_inline) {
    out.json["segment_born"] = in.segment_born_position;
    out.json["segment_counter"] = in.segment_counter;
  }
  json::array list;
  for (const state::NewSpan& span : spans) {
    json::object item = out.topic_json(span.at.topic);
    item["partition"] = span.at.partition.value;
    item["bytes"] = span.bytes;
    item["records"] = span.records;
    item["batches"] = span.batches;
    item["max_timestamp_ms"] = span.max_timestamp_ms;
    std::string transaction;
    if (span.run) {
      transaction = add_transaction(span.run->transaction, item);
      item["producer_id"] = span.run->producer.value;
      item["producer_epoch"] = span.run->epoch.value;
      item["first_sequence"] = span.run->first_sequence;
      if (span.run->resumes) item["resumes"] = true;
    }
    list.push_back(std::move(item));
    out.line("topic " + out.topic(span.at.topic) + " partition " +
             std::to_string(span.at.partition.value) + ": " + std::to_string(span.records) +
             " records, " + std::to_string(span.bytes) + " bytes" + transaction);
  }
  if (!is_inline) describe_writer(in.segment_writer, out);
  out.json["spans"] = std::move(list);
}

template <class Command>
bool decode_body(const state::EncodedCommand& encoded, FeatureLevel level, Command& command) {
  serial::Reader reader(encoded.body, kCommandMemoryMax);
  return std::in_range<std::int16_t>(level.value) &&
         decode(command, reader, static_cast<std::int16_t>(level.value));
}

/// Returns false if the body does not decode. A command without a `describe` is not decoded.
template <class Command>
bool decode_and_describe(const state::EncodedCommand& encoded, FeatureLevel level, Command& command,
                         const Out& out) {
  if constexpr (std::is_same_v<Command, AppendSpans>) {
    std::vector<state::NewSpan> spans;
    if (!decode_body(encoded, level, command)) return false;
    if (!state::decode_spans(command.columns.view(), spans)) return false;
    if (!state::decode_transactions(command.transactions.view(), spans)) return false;
    describe(command, spans, out);
  } else if constexpr (std::is_same_v<Command, EndTransaction>) {
    std::vector<state::NewSpan> markers;
    if (!decode_body(encoded, level, command)) return false;
    if (!command.columns.empty() && !state::decode_spans(command.columns.view(), markers))
      return false;
    describe(command, markers, out);
  } else if constexpr (requires { describe(command, out); }) {
    if (!decode_body(encoded, level, command)) return false;
    describe(command, out);
  }
  return true;
}

}  // namespace

std::string utc_text(std::int64_t millis) {
  namespace chrono = std::chrono;
  // What a damaged entry says may be no date of a calendar.
  constexpr std::int64_t kMillisMax = 253'402'300'799'999;  // the end of the year 9999
  if (millis < 0 || millis > kMillisMax) return std::to_string(millis) + " ms";
  const chrono::sys_time<chrono::milliseconds> at{chrono::milliseconds(millis)};
  const chrono::sys_days day = chrono::floor<chrono::days>(at);
  const chrono::year_month_day date(day);
  const chrono::hh_mm_ss time(at - day);
  char text[40];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ",
                static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()), static_cast<int>(time.hours().count()),
                static_cast<int>(time.minutes().count()), static_cast<int>(time.seconds().count()),
                static_cast<int>(time.subseconds().count()));
  return text;
}

void describe_command(const state::EncodedCommand& encoded, FeatureLevel level, TopicNames& names,
                      json::object& out, std::string& text) {
  dispatch(encoded.type, [&](auto command) {
    if (decode_and_describe(encoded, level, command, Out{out, text, names})) return;
    out["problem"] = "does not decode";
    text += ", does not decode";
  });
}

}  // namespace weir::cli
