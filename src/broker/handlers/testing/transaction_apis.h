// For tests: the requests of a producer with the transactional id "x", which writes to topic "t".
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/handlers/testing/group_apis.h"
#include "record/builder.h"
#include "wire/add_offsets_to_txn.h"
#include "wire/add_partitions_to_txn.h"
#include "wire/describe_transactions.h"
#include "wire/end_txn.h"
#include "wire/init_producer_id.h"
#include "wire/list_transactions.h"
#include "wire/produce.h"
#include "wire/txn_offset_commit.h"
#include "wire/write_txn_markers.h"

namespace weir::broker::handlers {

using K = KafkaError;
using Errors = std::vector<K>;

struct Pair {
  std::int64_t id = -1;
  std::int16_t epoch = -1;

  Pair next() const { return {id, static_cast<std::int16_t>(epoch + 1)}; }
  friend bool operator==(const Pair&, const Pair&) = default;
};
inline constexpr Pair kNoPair;

struct PairAnswer {
  K error = K::none;
  Pair pair;
};

inline constexpr bool kCommit = true;
inline constexpr bool kAbort = false;
/// These versions of Produce speak the first and the second protocol.
inline constexpr std::int16_t kFirst = 10;
inline constexpr std::int16_t kSecond = 12;

/// Makes a batch of one record. It is transactional if it has a pair, unless `options` are given.
inline SharedBytes batch_of(Pair pair, std::int32_t sequence = 0,
                            std::optional<record::BatchOptions> options = std::nullopt) {
  if (!options) options = {.transactional = pair != kNoPair};
  options->producer_id = ProducerId(pair.id);
  options->producer_epoch = ProducerEpoch(pair.epoch);
  if (pair != kNoPair) options->base_sequence = sequence;
  record::BatchBuilder builder(*options);
  builder.append(
      {.timestamp = WallMillis(pair == kNoPair ? 1'000 : 2'000), .value = as_bytes("v")});
  return std::move(builder).finish().value();
}

class TransactionApis : public GroupApis {
 protected:
  using GroupApis::GroupApis;
  using ProducedRow = wire::ProduceResponse::PartitionProduceResponse;

  PairAnswer init_as(const wire::InitProducerIdRequest& request, std::int16_t version = 5) {
    const auto answer = client_->call<wire::InitProducerIdResponse>(request, version);
    return {K(answer.error_code), {answer.producer_id, answer.producer_epoch}};
  }
  PairAnswer init(Pair pair = kNoPair, std::int32_t timeout_ms = 60'000) {
    return init_as({id_, timeout_ms, pair.id, pair.epoch});
  }

  template <class Topics>
  static Errors errors_in(const Topics& topics) {
    Errors errors;
    for (const auto& topic : topics)
      for (const auto& row : topic.results_by_partition)
        errors.push_back(K(row.partition_error_code));
    return errors;
  }
  Errors add(Pair pair, std::vector<std::int32_t> partitions, std::int16_t version = 3) {
    const wire::AddPartitionsToTxnRequest request{
        {}, id_, pair.id, pair.epoch, {{"t", std::move(partitions)}}};
    return errors_in(client_->call<wire::AddPartitionsToTxnResponse>(request, version)
                         .results_by_topic_v3_and_below);
  }
  K add_offsets(Pair pair, std::int16_t version = 4) {
    const wire::AddOffsetsToTxnRequest request{id_, pair.id, pair.epoch, "g"};
    return K(client_->call<wire::AddOffsetsToTxnResponse>(request, version).error_code);
  }

  /// The batches go to partitions 0, 1 and so on.
  wire::ProduceRequest produce_request(const std::vector<SharedBytes>& batches) const {
    wire::ProduceRequest request{id_, -1, 10'000, {{.name = "t", .topic_id = topic_}}};
    std::int32_t partition = 0;
    for (const SharedBytes& batch : batches)
      request.topic_data[0].partition_data.push_back({partition++, BytesChain(batch)});
    return request;
  }
  std::vector<ProducedRow> produce_all(const wire::ProduceRequest& request,
                                       std::int16_t version = kSecond) {
    return client_->call<wire::ProduceResponse>(request, version)
        .responses.at(0)
        .partition_responses;
  }
  /// Writes one record to partition 0.
  K produce(Pair pair, std::int32_t sequence, std::int16_t version = kSecond) {
    return K(produce_all(produce_request({batch_of(pair, sequence)}), version).at(0).error_code);
  }

  wire::TxnOffsetCommitRequest offsets_request(Pair pair, std::int64_t offset) const {
    wire::TxnOffsetCommitRequest request{.transactional_id = id_,
                                         .group_id = "g",
                                         .producer_id = pair.id,
                                         .producer_epoch = pair.epoch};
    request.topics = {{"t", topic_, {{.committed_offset = offset, .committed_metadata = "note"}}}};
    return request;
  }
  K commit_in(const wire::TxnOffsetCommitRequest& request, std::int16_t version = 5) {
    const auto answer = client_->call<wire::TxnOffsetCommitResponse>(request, version);
    return K(answer.topics.at(0).partitions.at(0).error_code);
  }

  PairAnswer finish(Pair pair, bool commit, std::int16_t version = 5) {
    const wire::EndTxnRequest request{id_, pair.id, pair.epoch, commit};
    const auto answer = client_->call<wire::EndTxnResponse>(request, version);
    return {K(answer.error_code), {answer.producer_id, answer.producer_epoch}};
  }

  Errors write_marker(Pair pair, std::vector<std::int32_t> partitions, bool commit = kAbort) {
    const wire::WriteTxnMarkersRequest request{
        {{pair.id, pair.epoch, commit, {{"t", std::move(partitions)}}, -1}}};
    const auto answer = client_->call<wire::WriteTxnMarkersResponse>(request, 2);
    Errors errors;
    for (const auto& row : answer.markers.at(0).topics.at(0).partitions)
      errors.push_back(K(row.error_code));
    return errors;
  }
  wire::DescribeTransactionsResponse::TransactionState describe() {
    const wire::DescribeTransactionsRequest request{{id_}};
    return client_->call<wire::DescribeTransactionsResponse>(request, 0).transaction_states.at(0);
  }
  wire::ListTransactionsResponse list(const wire::ListTransactionsRequest& request) {
    return client_->call<wire::ListTransactionsResponse>(request, 2);
  }

  api::PartitionInfo partition(std::int32_t index = 0) const {
    return engine_->catalog().partition({topic_, PartitionIndex(index)}).value();
  }

  std::string id_ = "x";
};

}  // namespace weir::broker::handlers
