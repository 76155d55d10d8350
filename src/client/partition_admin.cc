#include "client/partition_admin.h"

#include <algorithm>
#include <utility>

#include "base/narrow.h"
#include "client/kafka_error.h"

namespace weir::client {
namespace {

// Each of the APIs sends at most one number for a partition. `add` and `take` are all that they
// differ in.

void add(wire::ListOffsetsRequest& request, const TopicPartition& at, std::int64_t time) {
  if (request.topics.empty() || request.topics.back().name != at.topic)
    request.topics.emplace_back().name = at.topic;
  request.topics.back().partitions.push_back(
      {.partition_index = at.partition.value, .timestamp = time});
}

void add(wire::DeleteRecordsRequest& request, const TopicPartition& at, std::int64_t offset) {
  if (request.topics.empty() || request.topics.back().name != at.topic)
    request.topics.emplace_back().name = at.topic;
  request.topics.back().partitions.push_back(
      {.partition_index = at.partition.value, .offset = offset});
}

void add(wire::DescribeLogDirsRequest& request, const TopicPartition& at, std::int64_t) {
  if (request.topics->empty() || request.topics->back().topic != at.topic)
    request.topics->emplace_back().topic = at.topic;
  request.topics->back().partitions.push_back(at.partition.value);
}

void add(wire::DescribeProducersRequest& request, const TopicPartition& at, std::int64_t) {
  if (request.topics.empty() || request.topics.back().name != at.topic)
    request.topics.emplace_back().name = at.topic;
  request.topics.back().partition_indexes.push_back(at.partition.value);
}

template <class Response, class Row>
Result<void> take_rows(const Response& answer, std::int64_t Row::* number, PartitionNumbers& out) {
  for (const auto& topic : answer.topics)
    for (const Row& row : topic.partitions) {
      if (is(row.error_code, KafkaError::unknown_topic_or_partition)) continue;
      if (row.error_code != 0)
        return with_context(to_error(row.error_code),
                            topic.name + " partition " + std::to_string(row.partition_index));
      out[{topic.name, PartitionIndex(row.partition_index)}] = row.*number;
    }
  return {};
}

Result<void> take(const wire::ListOffsetsResponse& answer, PartitionNumbers& out) {
  return take_rows(answer, &wire::ListOffsetsResponse::ListOffsetsPartitionResponse::offset, out);
}

Result<void> take(const wire::DeleteRecordsResponse& answer, PartitionNumbers& out) {
  return take_rows(answer,
                   &wire::DeleteRecordsResponse::DeleteRecordsPartitionResult::low_watermark, out);
}

Result<void> take(const wire::DescribeLogDirsResponse& answer, PartitionNumbers& out) {
  if (answer.error_code != 0) return std::unexpected(to_error(answer.error_code));
  for (const auto& directory : answer.results)
    for (const auto& topic : directory.topics)
      for (const auto& row : topic.partitions)
        if (!row.is_future_key)
          out[{topic.name, PartitionIndex(row.partition_index)}] = row.partition_size;
  return {};
}

Result<void> take(const wire::DescribeProducersResponse& answer, OpenWrites& out) {
  for (const auto& topic : answer.topics)
    for (const auto& row : topic.partitions) {
      if (is(row.error_code, KafkaError::unknown_topic_or_partition)) continue;
      if (row.error_code != 0)
        return with_context(to_error(row.error_code, row.error_message),
                            topic.name + " partition " + std::to_string(row.partition_index));
      const TopicPartition at{topic.name, PartitionIndex(row.partition_index)};
      for (const auto& producer : row.active_producers)
        if (producer.current_txn_start_offset >= 0)
          out[{at, ProducerId(producer.producer_id)}] = Offset(producer.current_txn_start_offset);
    }
  return {};
}

/// For each leader, what goes into each of its requests.
using Shares = std::map<NodeId, std::vector<PartitionNumbers>>;

rt::Task<Result<Shares>> share_out(Cluster& cluster, const PartitionNumbers& asked,
                                   MonoTime deadline) {
  Shares shares;
  TopicMetadata topic;
  for (const auto& [at, number] : asked) {
    if (topic.name != at.topic) {
      Result<TopicMetadata> found = co_await cluster.topic(at.topic, deadline);
      if (!found && !found.error().is(ErrorCode::not_found))
        co_return std::unexpected(found.error());
      topic = std::move(found).value_or(TopicMetadata{.name = at.topic});
    }
    if (at.partition.value < 0 ||
        std::cmp_greater_equal(at.partition.value, topic.partitions.size()))
      continue;
    auto& share = shares[topic.partitions[narrow<std::size_t>(at.partition.value)].leader];
    if (share.empty() || share.back().size() == kPartitionsPerRequestMax) share.emplace_back();
    share.back()[at] = number;
  }
  co_return shares;
}

template <class Out, class Request>
rt::Task<Result<Out>> ask_once(Cluster& cluster, const Request& blank,
                               const PartitionNumbers& asked, MonoTime deadline) {
  Result<Shares> shares = co_await share_out(cluster, asked, deadline);
  if (!shares) co_return std::unexpected(shares.error());
  Out out;
  for (const auto& [leader, share] : *shares)
    for (const PartitionNumbers& part : share) {
      Request request = blank;
      for (const auto& [at, number] : part) add(request, at, number);
      const MonoTime limit = std::min(deadline, cluster.loop().now() + kRequestTimeout);
      auto answer = co_await cluster.call(leader, std::move(request), {.deadline = limit});
      if (!answer) co_return std::unexpected(answer.error());
      WEIR_CO_TRY(take(*answer, out));
    }
  co_return out;
}

template <class Out = PartitionNumbers, class Request>
rt::Task<Result<Out>> ask(Cluster& cluster, Request blank, PartitionNumbers asked,
                          MonoTime deadline) {
  for (int attempt = 0;; ++attempt) {
    Result<Out> out = co_await ask_once<Out>(cluster, blank, asked, deadline);
    if (out || !is_retriable(out.error())) co_return out;
    for (const auto& [at, number] : asked) cluster.forget(at.topic);
    if (!co_await cluster.pause(attempt, deadline)) co_return out;
  }
}

PartitionNumbers each_with(const std::vector<TopicPartition>& partitions, std::int64_t number) {
  PartitionNumbers all;
  for (const TopicPartition& at : partitions) all[at] = number;
  return all;
}

}  // namespace

std::vector<TopicPartition> partitions_of(const TopicMetadata& topic) {
  std::vector<TopicPartition> all;
  all.reserve(topic.partitions.size());
  for (const PartitionMetadata& partition : topic.partitions)
    all.push_back({topic.name, partition.index});
  return all;
}

rt::Task<Result<OffsetRanges>> offset_ranges(Cluster& cluster,
                                             std::vector<TopicPartition> partitions,
                                             MonoTime deadline) {
  wire::ListOffsetsRequest blank;
  blank.replica_id = -1;
  blank.timeout_ms = cluster.request_timeout_ms(deadline);
  // Starts first: both only grow, so no start is behind an end that is asked for later.
  auto starts = co_await ask(cluster, blank, each_with(partitions, kEarliestTimestamp), deadline);
  if (!starts) co_return std::unexpected(starts.error());
  auto ends = co_await ask(cluster, blank, each_with(partitions, kLatestTimestamp), deadline);
  if (!ends) co_return std::unexpected(ends.error());
  OffsetRanges ranges;
  for (const auto& [at, end] : *ends)
    if (auto start = starts->find(at); start != starts->end())
      ranges[at] = {Offset(std::min(start->second, end)), Offset(end)};
  co_return ranges;
}

rt::Task<Result<PartitionNumbers>> partition_bytes(Cluster& cluster,
                                                   std::vector<TopicPartition> partitions,
                                                   MonoTime deadline) {
  return ask(cluster, wire::DescribeLogDirsRequest(), each_with(partitions, 0), deadline);
}

rt::Task<Result<OpenWrites>> open_writes(Cluster& cluster, std::vector<TopicPartition> partitions,
                                         MonoTime deadline) {
  return ask<OpenWrites>(cluster, wire::DescribeProducersRequest(), each_with(partitions, 0),
                         deadline);
}

rt::Task<Result<PartitionNumbers>> delete_records(Cluster& cluster, PartitionNumbers before,
                                                  MonoTime deadline) {
  wire::DeleteRecordsRequest blank;
  blank.timeout_ms = cluster.request_timeout_ms(deadline);
  return ask(cluster, std::move(blank), std::move(before), deadline);
}

}  // namespace weir::client
