#include "client/partition_calls.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/narrow.h"
#include "client/kafka_error.h"

namespace weir::client {
namespace {

/// From version 13 on, Fetch and Produce name topics by id.
constexpr std::int16_t kNamesVersionMax = 12;
constexpr std::uint32_t kLeaderShareBytesMin = 1u << 20;

std::unexpected<PartitionFault> fault_of(const Error& error) {
  return std::unexpected(PartitionFault{.error = error, .passing = is_retriable(error)});
}

std::unexpected<PartitionFault> refusal(std::int16_t code,
                                        const std::optional<std::string>& message = std::nullopt) {
  return std::unexpected(PartitionFault{to_error(code, message), code, traits_of(code).retriable});
}

template <class Topics, class Topic>
Topic& entry_for(Topics& topics, std::string Topic::* name, const TopicPartition& at) {
  if (topics.empty() || topics.back().*name != at.topic) topics.emplace_back().*name = at.topic;
  return topics.back();
}

// Each API says how its request is made from a leader's share of the questions, and how the rows of
// its answer are handed to `put`.

struct EdgeCall {
  using Value = Offset;
  struct Question {
    TopicPartition at;
  };
  static constexpr std::int16_t kVersionMax = INT16_MAX;
  std::vector<Question> questions;
  Edge edge;

  wire::ListOffsetsRequest request(const std::vector<std::size_t>& share, std::size_t,
                                   std::int32_t timeout_ms) const {
    wire::ListOffsetsRequest out{.replica_id = -1, .timeout_ms = timeout_ms};
    if (edge == Edge::stable_end) out.isolation_level = 1;
    for (const std::size_t i : share)
      entry_for(out.topics, &wire::ListOffsetsRequest::ListOffsetsTopic::name, questions[i].at)
          .partitions.push_back(
              {.partition_index = questions[i].at.partition.value,
               .timestamp = edge == Edge::start ? kEarliestTimestamp : kLatestTimestamp});
    return out;
  }
  template <class Put>
  void take(const wire::ListOffsetsResponse& answer, Put put) const {
    for (const auto& topic : answer.topics)
      for (const auto& row : topic.partitions)
        put(topic.name, row.partition_index,
            [&](const Question&) -> std::expected<Offset, PartitionFault> {
              if (row.error_code != 0) return refusal(row.error_code);
              if (row.offset < 0) return refusal(wire::code(KafkaError::offset_not_available));
              return Offset(row.offset);
            });
  }
};

struct FetchCall {
  using Value = Fetched;
  static constexpr std::int16_t kVersionMax = kNamesVersionMax;
  std::vector<FetchFrom> questions;
  ConsumerOptions options;

  wire::FetchRequest request(const std::vector<std::size_t>& share, std::size_t leaders,
                             std::int32_t) const {
    wire::FetchRequest out;
    out.max_wait_ms = narrow<std::int32_t>(options.wait / 1ms);
    out.min_bytes = 1;
    out.max_bytes = narrow<std::int32_t>(
        std::max<std::size_t>(options.bytes_max / leaders, kLeaderShareBytesMin));
    out.isolation_level = options.read_committed ? 1 : 0;
    for (const std::size_t i : share)
      entry_for(out.topics, &wire::FetchRequest::FetchTopic::topic, questions[i].at)
          .partitions.push_back(
              {.partition = questions[i].at.partition.value,
               .fetch_offset = questions[i].offset.value,
               .partition_max_bytes = narrow<std::int32_t>(options.partition_bytes_max)});
    return out;
  }
  std::expected<Fetched, PartitionFault> fetched(const wire::FetchResponse::PartitionData& row,
                                                 const FetchFrom& place) const {
    if (row.error_code != 0) return refusal(row.error_code);
    const bool has_stable_end = options.read_committed && row.last_stable_offset >= 0;
    Fetched out{
        .at = place.at,
        .from = place.offset,
        .next = place.offset,
        .high_watermark = Offset(has_stable_end ? row.last_stable_offset : row.high_watermark),
        .log_start = Offset(row.log_start_offset)};
    if (!row.records || row.records->empty()) return out;
    const SharedBytes all = row.records->flatten();
    std::size_t whole = 0;
    for (record::BatchIterator batches(all.view());; whole = batches.position()) {
      const auto batch = batches.next();
      if (!batch && batch.error() != record::BatchError::cut_off && whole == 0)
        return fault_of(record::to_error(batch.error()));
      if (!batch || !*batch) break;
      const record::BatchView& view = **batch;
      if (has_stable_end && view.transactional() && view.base_offset() >= out.high_watermark) break;
      if (view.last_offset().value == INT64_MAX)
        return fault_of({ErrorCode::corrupt, "a batch has impossible offsets"});
      out.next = std::max(out.next, view.last_offset().next());
    }
    out.batches = all.slice(0, whole);
    if (row.aborted_transactions)
      for (const auto& aborted : *row.aborted_transactions)
        out.aborted.emplace_back(ProducerId(aborted.producer_id), Offset(aborted.first_offset));
    return out;
  }
  template <class Put>
  void take(const wire::FetchResponse& answer, Put put) const {
    for (const auto& topic : answer.responses)
      for (const auto& row : topic.partitions)
        put(topic.topic, row.partition_index,
            [&](const FetchFrom& place) { return fetched(row, place); });
  }
};

struct ProduceCall {
  using Value = Offset;
  static constexpr std::int16_t kVersionMax = kNamesVersionMax;
  std::vector<BatchFor> questions;

  wire::ProduceRequest request(const std::vector<std::size_t>& share, std::size_t,
                               std::int32_t timeout_ms) const {
    wire::ProduceRequest out{.acks = -1, .timeout_ms = timeout_ms};
    for (const std::size_t i : share)
      entry_for(out.topic_data, &wire::ProduceRequest::TopicProduceData::name, questions[i].at)
          .partition_data.push_back({.index = questions[i].at.partition.value,
                                     .records = BytesChain(questions[i].batch)});
    return out;
  }
  template <class Put>
  void take(const wire::ProduceResponse& answer, Put put) const {
    for (const auto& topic : answer.responses)
      for (const auto& row : topic.partition_responses)
        put(topic.name, row.index, [&](const BatchFor&) -> std::expected<Offset, PartitionFault> {
          if (row.error_code != 0) return refusal(row.error_code, row.error_message);
          return Offset(row.base_offset);
        });
  }
};

template <class Call>
rt::Task<void> ask_leader(Cluster& cluster, const Call& call, NodeId leader,
                          std::vector<std::size_t> share, std::size_t leaders,
                          PartitionOutcomes<typename Call::Value>& outcomes) {
  const MonoTime deadline = cluster.loop().now() + kRequestTimeout;
  auto answer = co_await cluster.call(
      leader, call.request(share, leaders, cluster.request_timeout_ms(deadline)),
      {.deadline = deadline, .version_max = Call::kVersionMax});
  if constexpr (requires { answer->error_code; })
    if (answer && answer->error_code != 0) answer = std::unexpected(to_error(answer->error_code));
  if (!answer) {
    for (const std::size_t i : share) outcomes[i] = fault_of(answer.error());
    co_return;
  }
  std::map<std::pair<std::string_view, std::int32_t>, std::size_t> asked;
  for (const std::size_t i : share)
    asked[{call.questions[i].at.topic, call.questions[i].at.partition.value}] = i;
  call.take(*answer, [&](std::string_view topic, std::int32_t index, auto outcome_of) {
    const auto found = asked.find({topic, index});
    if (found == asked.end()) return;
    outcomes[found->second] = outcome_of(call.questions[found->second]);
    asked.erase(found);
  });
  for (const auto& [at, i] : asked) {
    // Some brokers leave out the partitions for which a fetch has no room.
    if constexpr (std::same_as<Call, FetchCall>)
      outcomes[i] = call.fetched({.high_watermark = -1}, call.questions[i]);
    else
      outcomes[i] = fault_of({ErrorCode::unavailable, "the answer does not name the partition"});
  }
}

/// Returns -1 if the leader is not known.
NodeId leader_of(const Cluster& cluster, const TopicPartition& at) {
  const TopicMetadata* topic = cluster.find(at.topic);
  if (!topic || std::cmp_greater_equal(at.partition.value, topic->partitions.size()))
    return NodeId(-1);
  return topic->partitions[narrow<std::size_t>(at.partition.value)].leader;
}

/// Asks for the metadata of these topics, with one request.
rt::Task<Result<void>> look_up(Cluster& cluster, std::set<std::string> topics) {
  const MonoTime deadline = cluster.loop().now() + kConnectTimeout;
  if (topics.size() > 1) WEIR_CO_TRY(co_await cluster.topics(deadline));
  if (topics.size() != 1) co_return Result<void>();
  const Result<TopicMetadata> found = co_await cluster.topic(*topics.begin(), deadline);
  if (found || found.error().is(ErrorCode::not_found)) co_return Result<void>();
  co_return std::unexpected(found.error());
}

template <class Call>
rt::Task<PartitionOutcomes<typename Call::Value>> ask_leaders(Cluster& cluster, Call call) {
  PartitionOutcomes<typename Call::Value> outcomes(call.questions.size());
  std::set<std::string> unknown;
  for (const auto& question : call.questions)
    if (!cluster.find(question.at.topic)) unknown.insert(question.at.topic);
  const Result<void> known = co_await look_up(cluster, std::move(unknown));
  std::map<NodeId, std::vector<std::size_t>> shares;
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    if (const NodeId leader = leader_of(cluster, call.questions[i].at); leader.value >= 0)
      shares[leader].push_back(i);
    else if (!known)
      outcomes[i] = fault_of(known.error());
    else
      outcomes[i] = refusal(wire::code(cluster.find(call.questions[i].at.topic)
                                           ? KafkaError::leader_not_available
                                           : KafkaError::unknown_topic_or_partition));
  }
  rt::Scope scope(cluster.loop());
  for (auto& [leader, share] : shares)
    scope.spawn(ask_leader(cluster, call, leader, std::move(share), shares.size(), outcomes));
  co_await scope.join();
  for (std::size_t i = 0; i < outcomes.size(); ++i)
    if (!outcomes[i] && outcomes[i].error().passing) cluster.forget(call.questions[i].at.topic);
  co_return outcomes;
}

}  // namespace

std::string to_string(const TopicPartition& at) {
  return at.topic + " partition " + std::to_string(at.partition.value);
}

rt::Task<PartitionOutcomes<Offset>> list_edges(Cluster& cluster,
                                               std::vector<TopicPartition> partitions, Edge edge) {
  EdgeCall call{.edge = edge};
  call.questions.reserve(partitions.size());
  for (TopicPartition& at : partitions) call.questions.push_back({std::move(at)});
  return ask_leaders(cluster, std::move(call));
}

rt::Task<PartitionOutcomes<Fetched>> fetch_from(Cluster& cluster, std::vector<FetchFrom> places,
                                                ConsumerOptions options) {
  return ask_leaders(cluster, FetchCall{std::move(places), options});
}

rt::Task<PartitionOutcomes<Offset>> produce_batches(Cluster& cluster,
                                                    std::vector<BatchFor> batches) {
  return ask_leaders(cluster, ProduceCall{std::move(batches)});
}

}  // namespace weir::client
