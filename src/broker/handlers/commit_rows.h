// CommitRows: the partitions of an OffsetCommit or a TxnOffsetCommit, from request to answer.
//
// It borrows the request. Each partition has an error, which is `none` until a step refuses it.
// Tests: group_offsets_test.cc, transaction_offsets_test.cc.
#pragma once

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "api/offsets.h"
#include "broker/handlers/group_requests.h"

namespace weir::broker::handlers {

template <class Request>
class CommitRows {
 public:
  explicit CommitRows(const Request& request)
      : request_(request),
        names_(names_of(request.topics, &Topic::name, &Topic::partitions,
                        &Partition::partition_index)) {}

  const Names& names() const { return names_; }
  void look_up(const TopicView& topics) { rows_ = find_partitions(topics, names_); }

  /// Returns what may be committed, and refuses metadata that is too long.
  std::vector<api::OffsetToCommit> offsets(const Broker& broker) {
    const std::int64_t metadata_max = std::max<std::int64_t>(
        config::broker_integer(broker.config_sources(), "offset.metadata.max.bytes"), 0);
    std::vector<api::OffsetToCommit> out;
    for (std::size_t t = 0; t < rows_.size(); ++t) {
      for (std::size_t p = 0; p < rows_[t].size(); ++p) {
        const Partition& asked = request_.topics[t].partitions[p];
        AskedPartition& row = rows_[t][p];
        std::string metadata = asked.committed_metadata.value_or("");
        if (row.error == KafkaError::none && std::cmp_greater(metadata.size(), metadata_max))
          row.error = KafkaError::offset_metadata_too_large;
        if (row.error != KafkaError::none) continue;
        out.push_back(
            {row.at, asked.committed_offset, asked.committed_leader_epoch, std::move(metadata)});
      }
    }
    return out;
  }

  /// Takes one outcome for each of the `offsets`.
  void settle(const RequestContext& context, const std::vector<api::Outcome>& outcomes,
              KafkaError (*error_of_outcome)(const RequestContext&, const api::Outcome&)) {
    std::size_t next = 0;
    for (auto& topic : rows_)
      for (AskedPartition& row : topic)
        if (row.error == KafkaError::none)
          row.error = error_of_outcome(context, outcomes.at(next++));
  }

  template <class Response>
  Response answer(const RequestContext& context) const {
    Response response;
    for (std::size_t t = 0; t < rows_.size(); ++t) {
      auto& topic = response.topics.emplace_back();
      topic.name = names_[t].name;
      topic.topic_id = names_[t].id;
      for (std::size_t p = 0; p < rows_[t].size(); ++p)
        topic.partitions.push_back({.partition_index = names_[t].partitions[p],
                                    .error_code = context.code_of(rows_[t][p].error)});
    }
    return response;
  }

  /// Answers in the place of all other steps.
  template <class Response>
  Response refuse_all(const RequestContext& context, KafkaError error) {
    for (const api::NamedTopic& topic : names_)
      rows_.emplace_back(topic.partitions.size(), AskedPartition{.error = error});
    return answer<Response>(context);
  }

 private:
  using Topic = std::ranges::range_value_t<decltype(Request::topics)>;
  using Partition = std::ranges::range_value_t<decltype(Topic::partitions)>;

  const Request& request_;
  Names names_;
  std::vector<std::vector<AskedPartition>> rows_;
};

}  // namespace weir::broker::handlers
