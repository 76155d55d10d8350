// What a TestBroker keeps: partitions in memory, with the sequence check of a real broker.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "client/kafka_error.h"
#include "record/batch_edit.h"
#include "record/batch_view.h"
#include "wire/fetch.h"

namespace weir::client {

struct TestPartition {
  std::vector<SharedBytes> batches;
  std::int64_t start = 0;
  std::int64_t end = 0;
  /// The first offset of an open transaction. What follows it is served all the same.
  std::optional<std::int64_t> open_from;
  std::vector<wire::FetchResponse::AbortedTransaction> aborted;
  /// A longer batch is refused.
  std::size_t batch_bytes_max = SIZE_MAX;
  /// The next sequence of each producer id and epoch.
  std::map<std::pair<ProducerId, ProducerEpoch>, std::int32_t> next_sequence;

  /// Appends a batch and returns Kafka's error code. On success that is 0, and `base_offset` is
  /// set.
  std::int16_t append(const SharedBytes& bytes, std::int64_t& base_offset) {
    SharedBytes copy = SharedBytes::copy_of(bytes.view());
    auto batch = record::BatchView::front_of(copy.view());
    EXPECT_TRUE(batch);
    if (!batch) return wire::code(KafkaError::unknown_server_error);
    EXPECT_TRUE(batch->checksum_ok());
    EXPECT_EQ(batch->size(), copy.size()) << "exactly one batch";
    if (copy.size() > batch_bytes_max) return wire::code(KafkaError::message_too_large);
    if (batch->has_producer()) {
      std::int32_t& next = next_sequence[{batch->producer_id(), batch->producer_epoch()}];
      if (batch->base_sequence() < next) return wire::code(KafkaError::duplicate_sequence_number);
      if (batch->base_sequence() > next)
        return wire::code(KafkaError::out_of_order_sequence_number);
      next += batch->record_count();
    }
    base_offset = end;
    record::stamp_batch(copy.mutable_view(),
                        {.base_offset = Offset(end), .leader_epoch = LeaderEpoch(0)});
    end += batch->record_count();
    batches.push_back(std::move(copy));
    return 0;
  }

  std::int64_t stable_end() const { return open_from.value_or(end); }

  void read(const wire::FetchRequest::FetchPartition& asked,
            wire::FetchResponse::PartitionData& result) const {
    if (asked.fetch_offset < start || asked.fetch_offset > end) {
      result.error_code = wire::code(KafkaError::offset_out_of_range);
      return;
    }
    result.high_watermark = end;
    result.last_stable_offset = stable_end();
    result.aborted_transactions = aborted;
    result.records.emplace();
    for (const SharedBytes& batch : batches) {
      auto view = record::BatchView::front_of(batch.view());
      if (view->last_offset().value < asked.fetch_offset) continue;
      if (!result.records->empty() &&
          std::cmp_greater(result.records->size() + batch.size(), asked.partition_max_bytes))
        break;
      result.records->append(batch);
    }
  }

  /// The offset of the first batch at or after a time, which is exact enough here; -1 if there is
  /// none.
  std::int64_t first_at(std::int64_t timestamp) const {
    for (const SharedBytes& batch : batches) {
      auto view = record::BatchView::front_of(batch.view());
      if (view->max_timestamp().value >= timestamp) return view->base_offset().value;
    }
    return -1;
  }
};

struct TestTopic {
  TopicId id;
  std::vector<TestPartition> partitions;
  std::map<std::string, std::string> configs;
  /// Metadata answers with this code for the topic.
  std::int16_t metadata_error = 0;
};

}  // namespace weir::client
