// Changes that a client sends without waiting for answers take effect in the order of sending.
#include "broker/handlers/testing/group_apis.h"
#include "engine/limits.h"
#include "state/state.h"
#include "wire/create_partitions.h"
#include "wire/create_topics.h"
#include "wire/delete_topics.h"
#include "wire/incremental_alter_configs.h"

namespace weir::broker::handlers {
namespace {

using K = KafkaError;

class Pipelining : public GroupApis {
 protected:
  Pipelining() { log_.slow_on = &rig_->node.loop(); }

  template <class Response, class Request>
  std::pair<Response, Response> send_both(const Request& first, const Request& second,
                                          std::int16_t version) {
    client_->send(first, version);
    client_->send(second, version);
    return {client_->receive<Response>(version), client_->receive<Response>(version)};
  }
  std::int64_t committed() {
    return fetch_all().groups.at(0).topics.at(0).partitions.at(0).committed_offset;
  }
  static wire::CreateTopicsRequest creation(const std::string& name) {
    return {.topics = {{.name = name, .num_partitions = 1, .replication_factor = 1}}};
  }
  void expect_that_the_second_finds_the_topic(const wire::CreateTopicsRequest& first,
                                              const wire::CreateTopicsRequest& second) {
    const auto answers = send_both<wire::CreateTopicsResponse>(first, second, 4);
    EXPECT_EQ(answers.first.topics.back().error_code, 0);
    EXPECT_EQ(answers.second.topics.back().error_code, code(K::topic_already_exists));
  }
};

TEST_F(Pipelining, a_commit_that_waits_for_a_barrier_is_not_overtaken) {
  wire::OffsetCommitRequest first = commit_request(1);
  first.topics.push_back({.name = "absent", .partitions = {{}}});
  send_both<wire::OffsetCommitResponse>(first, commit_request(2), 9);
  EXPECT_EQ(committed(), 2);
}

TEST_F(Pipelining, a_commit_that_waits_for_the_expiry_of_a_member_is_not_overtaken) {
  form_stable_group();
  const auto& state = dynamic_cast<const state::State&>(engine_->catalog());
  rig_->world.run_for(9s);
  std::int64_t sent = 0;
  for (bool last = false; !last && sent < 1000;) {
    last = state.groups().find("g")->members.empty();
    client_->send(commit_request(++sent), 9);
    rig_->world.run_for(20ms);
  }
  for (std::int64_t i = 0; i < sent; ++i) client_->receive<wire::OffsetCommitResponse>(9);
  EXPECT_EQ(committed(), sent);
}

TEST_F(Pipelining, commits_share_log_entries) {
  const MonoTime began = rig_->node.loop().now();
  for (int i = 1; i <= 50; ++i) client_->send(commit_request(i), 9);
  for (int i = 1; i <= 50; ++i) client_->receive<wire::OffsetCommitResponse>(9);
  EXPECT_LT(rig_->node.loop().now() - began, 1s);
  EXPECT_EQ(committed(), 50);
}

TEST_F(Pipelining, a_creation_that_waits_for_a_barrier_is_not_overtaken) {
  wire::CreateTopicsRequest first = creation("bad");
  first.topics[0].num_partitions = 0;
  first.topics.push_back(creation("n").topics[0]);
  expect_that_the_second_finds_the_topic(first, creation("n"));
}

TEST_F(Pipelining, a_creation_of_several_commands_is_not_overtaken) {
  wire::CreateTopicsRequest first;
  for (std::size_t i = 0; i <= engine::kTopicsPerCommandMax; ++i)
    first.topics.push_back(creation("n" + std::to_string(i)).topics[0]);
  expect_that_the_second_finds_the_topic(first, creation(first.topics.back().name));
}

TEST_F(Pipelining, a_validation_sees_the_creation_before_it) {
  wire::CreateTopicsRequest second = creation("n");
  second.validate_only = true;
  expect_that_the_second_finds_the_topic(creation("n"), second);
}

TEST_F(Pipelining, the_first_of_two_deletions_deletes) {
  const wire::DeleteTopicsRequest first{.topic_names = {"t", "absent"}};
  const auto answers = send_both<wire::DeleteTopicsResponse>(first, {.topic_names = {"t"}}, 5);
  EXPECT_EQ(answers.first.responses.at(0).error_code, 0);
  EXPECT_EQ(answers.second.responses.at(0).error_code, code(K::unknown_topic_or_partition));
}

TEST_F(Pipelining, new_partitions_are_counted_from_those_of_the_request_before) {
  const wire::CreatePartitionsRequest first{.topics = {{"t", 3, {{{.broker_ids = {1}}}}}}};
  wire::CreatePartitionsRequest second = first;
  second.topics[0].count = 4;
  const auto answers = send_both<wire::CreatePartitionsResponse>(first, second, 3);
  EXPECT_EQ(answers.first.results.at(0).error_code, 0);
  EXPECT_EQ(answers.second.results.at(0).error_code, 0);
}

TEST_F(Pipelining, the_last_change_of_a_config_stays) {
  const auto retention = [](const std::string& topic, const std::string& value) {
    return wire::IncrementalAlterConfigsRequest::AlterConfigsResource{
        .resource_type = 2,
        .resource_name = topic,
        .configs = {{.name = "retention.ms", .value = value}}};
  };
  // If they overlapped, the last two would share a barrier, and the longer be computed last.
  using Request = wire::IncrementalAlterConfigsRequest;
  client_->send(Request{.resources = {retention("a", "1")}}, 1);
  client_->send(Request{.resources = {retention("a", "1"), retention("t", "1000")}}, 1);
  client_->send(Request{.resources = {retention("t", "2000")}}, 1);
  for (int i = 0; i < 3; ++i) client_->receive<wire::IncrementalAlterConfigsResponse>(1);
  EXPECT_EQ(engine_->catalog().topic(topic_)->configs, (api::ConfigMap{{"retention.ms", "2000"}}));
}

}  // namespace
}  // namespace weir::broker::handlers
