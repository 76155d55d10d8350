// What handlers tell a barrier, and what they must not decide without one.
#include <gtest/gtest.h>

#include "broker/handlers/handlers.h"
#include "broker/testing/batches.h"
#include "broker/testing/rig.h"
#include "wire/create_partitions.h"
#include "wire/delete_records.h"
#include "wire/delete_topics.h"
#include "wire/fetch.h"
#include "wire/list_offsets.h"
#include "wire/offset_delete.h"
#include "wire/produce.h"

namespace weir::broker::handlers {
namespace {

using About = std::vector<api::NamedTopic>;

class Barriers : public ::testing::Test {
 protected:
  void produce_to(std::int32_t partition) {
    wire::ProduceRequest request{.acks = -1, .timeout_ms = 1000, .topic_data = {{.name = "t"}}};
    request.topic_data[0].partition_data.push_back({partition, BytesChain(testing::make_batch())});
    client.call<wire::ProduceResponse>(request, 9);
  }
  std::int16_t delete_records() {
    const wire::DeleteRecordsRequest request{.topics = {{"t", {{.offset = -1}}}}};
    const auto response = client.call<wire::DeleteRecordsResponse>(request, 2);
    return response.topics.at(0).partitions.at(0).error_code;
  }
  void replace_topic_elsewhere(std::int32_t partitions) {
    rig.engine.unseen_change = [this, partitions] {
      state.remove_topic(topic);
      state.add_topic("t", partitions);
    };
  }
  void set_policy_elsewhere(const std::string& policy) {
    rig.engine.unseen_change = [this, policy] {
      state.find(topic)->configs = {{"cleanup.policy", policy}};
      ++state.find(topic)->config_version;
    };
  }

  testing::Rig rig{handler_table()};
  testing::FakeCatalog& state = rig.engine.state;
  TopicId topic = state.add_topic("t", 3);
  testing::RawClient client = rig.connect();
};

TEST_F(Barriers, list_offsets_names_its_partitions) {
  wire::ListOffsetsRequest request{.topics = {{.name = "t"}}};
  request.topics[0].partitions = {{.partition_index = 2}, {.partition_index = 0}};
  client.call<wire::ListOffsetsResponse>(request, 7);
  EXPECT_EQ(rig.engine.last_barrier_about, (About{{.name = "t", .partitions = {2, 0}}}));
}

TEST_F(Barriers, produce_runs_one_only_for_what_is_missing) {
  produce_to(2);
  EXPECT_EQ(rig.engine.barriers, 0);
  produce_to(3);
  EXPECT_EQ(rig.engine.last_barrier_about, (About{{.name = "t", .partitions = {3}}}));
}

TEST_F(Barriers, fetch_runs_one_only_for_what_is_missing) {
  wire::FetchRequest request{.topics = {{.topic_id = topic, .partitions = {{.partition = 2}}}}};
  client.call<wire::FetchResponse>(request, 13);
  EXPECT_EQ(rig.engine.barriers, 0);
  request.topics[0].partitions.push_back({.partition = 3});
  client.call<wire::FetchResponse>(request, 13);
  EXPECT_EQ(rig.engine.last_barrier_about, (About{{.id = topic, .partitions = {2, 3}}}));
}

TEST_F(Barriers, delete_records_obeys_a_policy_that_another_broker_has_just_set) {
  set_policy_elsewhere("compact");
  EXPECT_EQ(delete_records(), code(KafkaError::policy_violation));
  set_policy_elsewhere("delete");
  EXPECT_EQ(delete_records(), 0);
}

TEST_F(Barriers, delete_topics_deletes_the_topic_that_has_the_name_now) {
  replace_topic_elsewhere(1);
  const wire::DeleteTopicsRequest request{.topics = {{.name = "t"}}};
  const auto deleted = client.call<wire::DeleteTopicsResponse>(request, 6).responses.at(0);
  EXPECT_EQ(deleted.error_code, 0);
  EXPECT_NE(deleted.topic_id, topic);
}

TEST_F(Barriers, create_partitions_counts_the_partitions_that_there_are_now) {
  replace_topic_elsewhere(1);
  const wire::CreatePartitionsRequest request{.topics = {{"t", 2, std::nullopt}}};
  EXPECT_EQ(client.call<wire::CreatePartitionsResponse>(request, 3).results.at(0).error_code, 0);
}

TEST_F(Barriers, offset_delete_takes_no_topic_id_from_an_unproved_state) {
  rig.engine.failure = ErrorCode::unavailable;
  const wire::OffsetDeleteRequest request{.group_id = "g", .topics = {{"t", {{}}}}};
  EXPECT_EQ(client.call<wire::OffsetDeleteResponse>(request, 0).error_code,
            code(KafkaError::coordinator_not_available));
}

}  // namespace
}  // namespace weir::broker::handlers
