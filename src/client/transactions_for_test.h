// TestTransactions: the transaction coordinator of a TestBroker.
//
// It hands out epochs and writes down what it is asked. It keeps no transactions: a test says what
// the admin APIs answer, and which errors come first.
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "client/calls.h"

namespace weir::client {

class TestTransactions {
 public:
  using Described = wire::DescribeTransactionsResponse::TransactionState;
  using OpenWriters = std::vector<wire::DescribeProducersResponse::ProducerState>;

  /// ApiVersions names these features, each at its level.
  std::vector<std::pair<std::string, std::int16_t>> features;
  /// These codes are answered to the next requests of producers; 0 lets one pass.
  std::deque<std::int16_t> refusals;
  /// The requests of transactional producers so far, as in "add 2, produce v11, commit v4".
  std::string heard;
  std::vector<Described> described;
  /// The next answers for partition 0 to DescribeProducers. The last one stays.
  std::deque<OpenWriters> writers;

  void hear(const std::string& what) { heard.append(heard.empty() ? "" : ", ").append(what); }

  void announce(wire::ApiVersionsResponse& response) const {
    for (const auto& [name, level] : features) {
      response.supported_features.push_back({.name = name, .max_version = 2});
      response.finalized_features.push_back({.name = name, .max_version_level = level});
    }
  }

  /// `answer` decodes a request, calls a method, and encodes what it returns.
  template <class Answer>
  std::optional<BytesChain> serve(const wire::RequestStart& start, Answer answer) {
    version_ = start.header.request_api_version;
    switch (start.api->key) {
      case 22: return answer(&TestTransactions::init);
      case 24: return answer(&TestTransactions::add);
      case 26: return answer(&TestTransactions::end);
      case 61: return answer(&TestTransactions::producers);
      case 65: return answer(&TestTransactions::describe);
      case 66: return answer(&TestTransactions::list);
      default: return std::nullopt;
    }
  }

 private:
  std::int16_t next_code() {
    if (refusals.empty()) return 0;
    const std::int16_t code = refusals.front();
    refusals.pop_front();
    return code;
  }

  wire::InitProducerIdResponse init(const wire::InitProducerIdRequest& request) {
    EXPECT_NE(request.transactional_id, "") << "\"\" is an id, too";
    if (request.transactional_id) hear(request.producer_id < 0 ? "init" : "new epoch");
    if (const std::int16_t code = next_code(); code != 0) return {.error_code = code};
    return {.producer_id = request.producer_id < 0 ? ++producer_ids_ : request.producer_id,
            .producer_epoch = static_cast<std::int16_t>(request.producer_epoch + 1)};
  }

  wire::AddPartitionsToTxnResponse add(const wire::AddPartitionsToTxnRequest& request) {
    const auto& topic = request.v3_and_below_topics.at(0);
    hear("add " + std::to_string(topic.partitions.size()));
    wire::AddPartitionsToTxnResponse response;
    auto& item = response.results_by_topic_v3_and_below.emplace_back();
    item.name = topic.name;
    for (std::int32_t index : topic.partitions)
      item.results_by_partition.push_back({index, next_code()});
    return response;
  }

  wire::EndTxnResponse end(const wire::EndTxnRequest& request) {
    hear((request.committed ? "commit v" : "abort v") + std::to_string(version_));
    if (const std::int16_t code = next_code(); code != 0 || version_ < 5)
      return {.error_code = code};
    return {.producer_id = request.producer_id,
            .producer_epoch = static_cast<std::int16_t>(request.producer_epoch + 1)};
  }

  wire::DescribeProducersResponse producers(const wire::DescribeProducersRequest& request) {
    wire::DescribeProducersResponse response;
    auto& topic = response.topics.emplace_back();
    topic.name = request.topics.at(0).name;
    topic.partitions.emplace_back().active_producers = writers.at(0);
    if (writers.size() > 1) writers.pop_front();
    return response;
  }

  wire::DescribeTransactionsResponse describe(const wire::DescribeTransactionsRequest&) {
    return {.transaction_states = described};
  }

  wire::ListTransactionsResponse list(const wire::ListTransactionsRequest&) {
    wire::ListTransactionsResponse response{.error_code = next_code()};
    for (const Described& each : described)
      response.transaction_states.push_back(
          {each.transactional_id, each.producer_id, each.transaction_state});
    return response;
  }

  std::int16_t version_ = 0;
  std::int64_t producer_ids_ = 0;
};

}  // namespace weir::client
