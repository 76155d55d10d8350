// weir topic list and describe.
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <iterator>

#include "cli/config_commands.h"
#include "cli/json_line.h"
#include "cli/limits.h"
#include "cli/table.h"
#include "cli/topic_commands.h"
#include "client/admin_client.h"
#include "client/partition_admin.h"

namespace weir::cli {
namespace {

namespace json = boost::json;

/// A number, or nothing if the cluster did not report it.
using Figure = std::optional<std::int64_t>;

std::string text_of(Figure figure) { return figure ? std::to_string(*figure) : "-"; }
json::value json_of(Figure figure) { return figure ? json::value(*figure) : json::value(); }
Figure plus(Figure a, Figure b) { return a && b ? Figure(*a + *b) : std::nullopt; }

struct Size {
  Figure start, end, records, bytes;
};
using Sizes = std::map<client::TopicPartition, Size>;

/// Topics are shown without sizes too: these need every leader, and the store.
rt::Task<Sizes> sizes_of(Session& session, const std::vector<client::TopicMetadata>& topics) {
  std::vector<client::TopicPartition> all;
  for (const client::TopicMetadata& topic : topics)
    std::ranges::move(client::partitions_of(topic), std::back_inserter(all));
  const MonoTime deadline =
      std::min(session.deadline(), session.cluster.loop().now() + kExtrasWaitMax);
  Sizes sizes;
  auto ranges = co_await client::offset_ranges(session.cluster, all, deadline);
  if (!ranges) {
    session.note("records and bytes are not known: " + ranges.error().message);
    co_return sizes;
  }
  for (const auto& [at, range] : *ranges)
    sizes[at] = {.start = range.start.value, .end = range.end.value, .records = range.records()};
  auto bytes = co_await client::partition_bytes(session.cluster, all, deadline);
  if (bytes)
    for (const auto& [at, count] : *bytes) sizes[at].bytes = count;
  else
    session.note("bytes are not known: " + bytes.error().message);
  co_return sizes;
}

Size size_of(const Sizes& sizes, const client::TopicPartition& at) {
  const auto found = sizes.find(at);
  return found == sizes.end() ? Size() : found->second;
}

Size sum_of(const Sizes& sizes, const client::TopicMetadata& topic) {
  Size sum{.records = 0, .bytes = 0};
  for (const client::TopicPartition& at : client::partitions_of(topic)) {
    const Size size = size_of(sizes, at);
    sum.records = plus(sum.records, size.records);
    sum.bytes = plus(sum.bytes, size.bytes);
  }
  return sum;
}

json::object topic_json(const client::TopicMetadata& topic,
                        const std::vector<client::ConfigEntry>& configs, const Sizes& sizes) {
  json::array partitions;
  for (const auto& partition : topic.partitions) {
    const Size size = size_of(sizes, {topic.name, partition.index});
    partitions.push_back(json::object{{"partition", partition.index.value},
                                      {"leader", partition.leader.value},
                                      {"leader_epoch", partition.epoch.value},
                                      {"start", json_of(size.start)},
                                      {"end", json_of(size.end)},
                                      {"records", json_of(size.records)},
                                      {"bytes", json_of(size.bytes)}});
  }
  json::object values;
  for (const auto& config : configs)
    values[config.name] = config.value ? json::value(json_text(*config.value)) : json::value();
  const Size sum = sum_of(sizes, topic);
  return {{"topic", json_text(topic.name)},      {"id", json_text(topic.id.hex())},
          {"partitions", std::move(partitions)}, {"configs", std::move(values)},
          {"records", json_of(sum.records)},     {"bytes", json_of(sum.bytes)}};
}

std::string topic_text(const client::TopicMetadata& topic,
                       const std::vector<client::ConfigEntry>& configs, const Sizes& sizes) {
  std::string out = topic.name + "\n  id: " + topic.id.hex() + "\n";
  for (const auto& config : configs)
    if (!config.is_default) out += "  " + config.name + ": " + shown_value(config) + "\n";
  Table table({"  PARTITION", "LEADER", "EPOCH", "REPLICAS", "START", "END", "RECORDS", "BYTES"});
  for (const auto& partition : topic.partitions) {
    const Size size = size_of(sizes, {topic.name, partition.index});
    table.add({"  " + std::to_string(partition.index.value), std::to_string(partition.leader.value),
               std::to_string(partition.epoch.value), std::to_string(partition.replicas.size()),
               text_of(size.start), text_of(size.end), text_of(size.records), text_of(size.bytes)});
  }
  return out + table.text();
}

}  // namespace

rt::Task<ExitStatus> list_topics(Session& session) {
  auto topics = co_await session.cluster.topics(session.deadline());
  if (!topics) co_return session.fail(topics.error());
  const Sizes sizes = co_await sizes_of(session, *topics);
  Table table({"TOPIC", "PARTITIONS", "RECORDS", "BYTES"});
  for (const client::TopicMetadata& topic : *topics) {
    const Size sum = sum_of(sizes, topic);
    if (session.json())
      (void)print_json(session, {{"topic", json_text(topic.name)},
                                 {"id", json_text(topic.id.hex())},
                                 {"partitions", topic.partitions.size()},
                                 {"internal", topic.internal},
                                 {"records", json_of(sum.records)},
                                 {"bytes", json_of(sum.bytes)}});
    table.add({topic.name, std::to_string(topic.partitions.size()), text_of(sum.records),
               text_of(sum.bytes)});
  }
  if (!session.json()) (void)session.console.out(table.text());
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> describe_topics(Session& session) {
  ExitStatus status = ExitStatus::success;
  Result<std::vector<client::TopicMetadata>> topics;
  if (session.names.empty()) topics = co_await session.cluster.topics(session.deadline());
  if (!topics) co_return session.fail(topics.error());
  for (const std::string& name : session.names) {
    session.cluster.forget(name);
    auto topic = co_await session.cluster.topic(name, session.deadline());
    if (topic)
      topics->push_back(std::move(*topic));
    else
      status = session.fail(topic.error());
  }
  const Sizes sizes = co_await sizes_of(session, *topics);
  client::AdminClient admin(session.cluster);
  for (const client::TopicMetadata& topic : *topics) {
    auto configs = co_await admin.describe_configs({.name = topic.name}, session.deadline());
    // An outage would cost each further topic the whole time-out.
    if (!configs && client::is_retriable(configs.error())) co_return session.fail(configs.error());
    if (!configs) {
      status = session.fail(configs.error());
      continue;
    }
    Result<void> printed = session.json() ? print_json(session, topic_json(topic, *configs, sizes))
                                          : session.console.out(topic_text(topic, *configs, sizes));
    if (!printed) co_return session.console.is_closed() ? status : session.fail(printed.error());
  }
  co_return status;
}

}  // namespace weir::cli
