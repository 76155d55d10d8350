// Batches as real clients wrote them (tests/record/record_clients.py), through their whole life.
#include <fstream>

#include "broker/handlers/testing/group_apis.h"
#include "record/batches_for_test.h"
#include "record/reader.h"
#include "wire/create_topics.h"
#include "wire/fetch.h"
#include "wire/init_producer_id.h"
#include "wire/list_offsets.h"
#include "wire/produce.h"

namespace weir::broker::handlers {
namespace {

using Lines = std::vector<std::string>;

/// The recorded timestamps count from here.
constexpr std::int64_t kTime = 1'600'000'000'000;

struct Recording {
  std::string name;
  std::int16_t version = 0;
  SharedBytes batch;
};

std::vector<Recording> recordings() {
  std::ifstream file(WEIR_RECORD_TESTDATA "/clients.txt");
  std::vector<Recording> out;
  std::int16_t version = 0;
  for (std::string client, release, codec, hex;
       file >> client >> release >> codec >> version >> hex;)
    out.push_back({client.append(" ").append(release).append(" ").append(codec), version,
                   SharedBytes::copy_of(record::test::from_hex(hex))});
  return out;
}

/// Something to merge with, older than all recorded records.
SharedBytes filler(record::BatchOptions options = {}) {
  record::BatchBuilder builder(options);
  builder.append(
      {.timestamp = WallMillis(kTime - 1), .key = as_bytes("f"), .value = as_bytes("filler")});
  return std::move(builder).finish().value();
}

/// "offset@time key=value" for each record; checks the header against them.
void add_lines(const record::BatchView& batch, Lines& lines) {
  EXPECT_TRUE(batch.checksum_ok());
  auto reader = record::RecordReader::open(batch).value();
  WallMillis greatest(record::no_timestamp);
  while (const auto one = reader.next().value()) {
    greatest = std::max(greatest, one->timestamp);
    lines.push_back(std::to_string(one->offset.value) + "@" +
                    std::to_string(one->timestamp.value - kTime) + " " +
                    std::string(as_text(one->key.value())) + "=" +
                    std::string(one->value ? as_text(*one->value) : "null"));
  }
  EXPECT_EQ(batch.max_timestamp().value, greatest.value);
}

class ClientBatches : public GroupApis {
 protected:
  ClientBatches() : GroupApis(eager()) {}

  static engine::Options eager() {
    engine::Options options;
    options.inline_bytes = 0;
    options.snapshot_entries = 1;
    options.snapshot_interval_min = 5s;
    engine::MaintenanceOptions& jobs = options.maintenance;
    jobs.clock_interval = jobs.clock_interval_idle = jobs.merge_interval = jobs.merge_after =
        jobs.compaction_interval = 2s;
    jobs.merge_spans_min = 2;
    jobs.compaction_dirty_bytes_min = 1;
    return options;
  }
  /// With a partition for each recording.
  void create_topic(const std::string& name, const std::string& key, const std::string& value) {
    wire::CreateTopicsRequest request;
    request.topics.push_back({.name = name,
                              .num_partitions = partitions(),
                              .replication_factor = 1,
                              .configs = {{key, value}, {"retention.ms", "-1"}}});
    ASSERT_EQ(client_->call<wire::CreateTopicsResponse>(request, 7).topics.at(0).error_code, 0);
  }
  std::int64_t new_producer() {
    const wire::InitProducerIdRequest request{.transactional_id = std::nullopt};
    return client_->call<wire::InitProducerIdResponse>(request, 4).producer_id;
  }
  wire::ProduceResponse::PartitionProduceResponse produce(const std::string& topic, int partition,
                                                          const SharedBytes& batch,
                                                          std::int16_t version = 9) {
    wire::ProduceRequest request{
        .acks = -1,
        .timeout_ms = 10'000,
        .topic_data = {
            {.name = topic, .topic_id = engine_->catalog().topic(std::string_view(topic))->id}}};
    request.topic_data[0].partition_data.push_back({partition, BytesChain(batch)});
    auto row = client_->call<wire::ProduceResponse>(request, version)
                   .responses.at(0)
                   .partition_responses.at(0);
    EXPECT_EQ(row.error_code, 0) << row.error_message.value_or("");
    return row;
  }
  Lines fetch(const std::string& topic, int partition) {
    wire::FetchRequest request{.topics = {{.topic = topic}}};
    request.topics[0].partitions.push_back(
        {.partition = partition, .partition_max_bytes = 1 << 20});
    const auto answer = client_->call<wire::FetchResponse>(request, 12);
    Lines lines;
    for (const SharedBytes& part :
         answer.responses.at(0).partitions.at(0).records.value().parts()) {
      record::BatchIterator batches(part.view());
      while (const auto batch = batches.next().value()) add_lines(*batch, lines);
    }
    return lines;
  }
  std::int64_t offset_for(const std::string& topic, int partition, std::int64_t time) {
    wire::ListOffsetsRequest request{.replica_id = -1, .topics = {{.name = topic}}};
    request.topics[0].partitions.push_back({.partition_index = partition, .timestamp = time});
    return client_->call<wire::ListOffsetsResponse>(request, 7)
        .topics.at(0)
        .partitions.at(0)
        .offset;
  }
  void expect_everywhere(const std::string& topic, const Lines& lines, const char* when) {
    for (int p = 0; const Recording& recording : recordings_) {
      SCOPED_TRACE(recording.name + " in " + topic + ", " + when);
      EXPECT_EQ(fetch(topic, p), lines);
      EXPECT_EQ(offset_for(topic, p, kTime + 50), 2);
      EXPECT_EQ(offset_for(topic, p, kTime + 91), -1);
      EXPECT_EQ(offset_for(topic, p, api::kQueryMaxTimestamp), 2);
      ++p;
    }
  }
  int partitions() const { return static_cast<int>(recordings_.size()); }
  std::uint64_t counted(std::string_view name) { return metrics_.counter(name, "").value(); }

  std::vector<Recording> recordings_ = recordings();
};

TEST_F(ClientBatches, keep_records_and_times_through_merge_compaction_snapshot_and_restart) {
  ASSERT_GE(partitions(), 83);
  const Lines all = {"0@10 a=" + std::string(120, 'x'),
                     "1@0 b=second",
                     "2@90 a=third",
                     "3@20 c=null",
                     "4@40 d=",
                     "5@-1 f=filler"};
  const Lines compacted(all.begin() + 1, all.end());
  const auto fill = [&](const std::string& policy) {
    create_topic(policy, "cleanup.policy", policy);
    for (int p = 0; const Recording& recording : recordings_) {
      produce(policy, p, recording.batch, recording.version);
      produce(policy, p++, filler());
    }
  };
  // The recorded producer ids are among the first that a cluster gives out.
  new_producer();
  fill("delete");
  expect_everywhere("delete", all, "as produced");
  ASSERT_TRUE(
      rig_->run_while([&] { return counted("weir_merge_spans_total") < 2 * recordings_.size(); }));
  expect_everywhere("delete", all, "merged");

  fill("compact");
  rig_->world.run_for(1min);
  expect_everywhere("compact", compacted, "compacted");

  const std::size_t snapshots = logger_.count("snapshot_written");
  create("something-new");
  ASSERT_TRUE(rig_->run_while([&] { return logger_.count("snapshot_written") == snapshots; }));
  end();
  begin(10min);
  EXPECT_EQ(logger_.count("snapshot_unusable"), 0u);
  EXPECT_EQ(logger_.count("snapshot_loaded"), 1u);
  expect_everywhere("delete", all, "after a restart");
  expect_everywhere("compact", compacted, "after a restart");
}

TEST_F(ClientBatches, a_repeated_batch_is_told_the_time_of_its_first_append) {
  create_topic("stamped", "message.timestamp.type", "LogAppendTime");
  const SharedBytes batch = filler({.producer_id = ProducerId(new_producer()),
                                    .producer_epoch = ProducerEpoch(0),
                                    .base_sequence = 0});
  const auto first = produce("stamped", 0, batch);
  rig_->world.run_for(1s);
  const auto again = produce("stamped", 0, batch);
  EXPECT_EQ(again.base_offset, first.base_offset);
  EXPECT_EQ(again.log_append_time_ms, first.log_append_time_ms);
}

}  // namespace
}  // namespace weir::broker::handlers
