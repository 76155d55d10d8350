// Offsets, groups and the life of a gateway. This is also a golden test of
// docs/formats/gateway-topics.md.
#include <set>

#include "api/group_directory.h"
#include "gateway/testing/gateway_rig.h"

namespace weir::gateway::testing {
namespace {

using Strings = std::vector<std::string>;
constexpr const char* kBucket = "KV_kafka-consumer-offsets";

class Offsets : public ::testing::Test, public GatewayRig {
 protected:
  Offsets() { EXPECT_TRUE(create(a, {"t", 2, 1, {}}).ok()); }

  static std::string subject(const std::string& key) { return "$KV.kafka-consumer-offsets." + key; }
  void put(const std::string& key, const std::string& value, nats::Headers headers = {}) {
    ASSERT_TRUE(
        model.append({subject(key), std::move(headers), SharedBytes::copy_of(as_bytes(value))}));
  }
  const nats::StoredMessage* stored(const std::string& key) {
    const nats::sim::Stream* stream = model.stream(kBucket);
    const auto found = stream->subjects.find(subject(key));
    return found == stream->subjects.end() ? nullptr : &stream->messages.at(found->second.back());
  }
  /// Returns what an old gateway would read.
  std::string get(const std::string& key) {
    const nats::StoredMessage* message = stored(key);
    if (message == nullptr || nats::find_header(message->headers, "KV-Operation")) return "none";
    return std::string(as_text(message->body.view()));
  }
  api::PartitionRef at(const std::string& topic = "t", int partition = 0) {
    return {a.topic(topic)->id, PartitionIndex(partition)};
  }
  api::Outcome commit(Gateway& on, const std::string& group, std::int64_t offset,
                      const std::string& topic = "t") {
    return run(on.node, on.engine.offsets().commit_offsets(
                            {.group = group}, {{.at = at(topic), .offset = offset}}, on.soon()))
        .front();
  }
  std::vector<api::CommittedOffset> read(Gateway& on, const api::OffsetsQuery& query) {
    EXPECT_TRUE(run(on.node, on.engine.barrier(on.soon())));
    EXPECT_TRUE(run(on.node, on.engine.offsets().refresh_offsets(query, on.soon())));
    return on.engine.offsets().read_offsets(query).offsets;
  }
  std::int64_t fetch(Gateway& on, const std::string& group, const std::string& topic = "t") {
    return read(on, {.group = group, .partitions = std::vector{at(topic)}}).at(0).offset;
  }
  Strings fetch_all(const std::string& group) {
    Strings found;
    for (const api::CommittedOffset& offset : read(a, {.group = group}))
      found.push_back(a.engine.catalog().topic(offset.at.topic)->name + "/" +
                      std::to_string(offset.at.partition.value) + "=" +
                      std::to_string(offset.offset));
    return found;
  }
  Strings groups() {
    Strings names;
    const auto listed = run(a.node, a.engine.group_directory().list_groups(a.soon()));
    for (const api::GroupListing& group : listed.value()) names.push_back(group.group);
    return names;
  }
  api::Outcome delete_group(const std::string& group) {
    return run(a.node, a.engine.group_directory().delete_groups({group}, a.soon())).front();
  }

  Gateway& a = start("a");
  Gateway& b = start("b");
};

TEST_F(Offsets, whoever_committed_last_is_right) {
  EXPECT_EQ(fetch(a, "g"), -1);
  put("g.t.0", "8800000000000000000");
  EXPECT_EQ(fetch(a, "g"), 8'800'000'000'000'000'000);
  ASSERT_TRUE(commit(b, "g", 7).ok());
  EXPECT_EQ(get("g.t.0"), "7");
  EXPECT_EQ(stored("g.t.0")->headers,
            (nats::Headers{{"Weir-Entry", std::to_string(b.engine.folded().value)},
                           {"Weir-Topic", at().topic.hex()}}));
  EXPECT_EQ(fetch(a, "g"), 7);
  put("g.t.0", "3");
  put("g.t.1", "4");
  put("g.t.2", "5");
  put("g.absent.0", "6");
  EXPECT_EQ(fetch(b, "g"), 3);
  EXPECT_EQ(fetch_all("g"), (Strings{"t/0=3", "t/1=4"}));
  put("g.t.0", "", {{"KV-Operation", "DEL"}});
  EXPECT_EQ(fetch(a, "g"), -1);
  put("g.t.0", "twelve");
  EXPECT_EQ(fetch(a, "g"), 7);
  EXPECT_TRUE(a.logger.text.contains("offset_is_no_number key=g.t.0"));
}

TEST_F(Offsets, a_commit_between_barrier_and_bucket_does_not_bring_back_an_old_offset) {
  ASSERT_TRUE(commit(a, "g", 5).ok());
  put("g.t.0", "100");
  ASSERT_TRUE(commit(b, "g", 101).ok());
  const api::OffsetsQuery query{.group = "g", .partitions = std::vector{at()}};
  ASSERT_LT(a.engine.folded(), b.engine.folded());
  ASSERT_TRUE(run(a.node, a.engine.offsets().refresh_offsets(query, a.soon())));
  EXPECT_EQ(a.engine.offsets().read_offsets(query).offsets.at(0).offset, 101);
}

TEST_F(Offsets, nothing_is_answered_without_the_bucket) {
  model.lose_leader(kBucket, 20s);
  EXPECT_EQ(commit(a, "g", 1).failure.value().code, ErrorCode::unavailable);
  EXPECT_FALSE(run(a.node, a.engine.offsets().refresh_offsets(
                               {.group = "g", .partitions = std::vector{at()}}, a.soon(1s))));
  world.run_for(20s);
  model.delete_stream(kBucket);
  EXPECT_FALSE(commit(a, "g", 2).ok());
  EXPECT_TRUE(commit(a, "g", 2).ok());
  EXPECT_EQ(get("g.t.0"), "2");
}

TEST_F(Offsets, a_name_that_fits_no_key_stays_in_the_state) {
  for (const std::string group : {"a b", "*", ">", "a..b", ".a", "a\r\nPUB x 0"}) {
    ASSERT_TRUE(commit(a, group, 9).ok());
    EXPECT_EQ(fetch(b, group), 9);
    EXPECT_TRUE(delete_group(group).ok());
  }
  EXPECT_EQ(model.stream(kBucket)->last, 0u);
}

TEST_F(Offsets, a_group_that_is_only_in_the_bucket_is_listed_described_and_deleted) {
  put("old.t.0", "1");
  put("old.t.1", "2");
  put("old.er.t.0", "3");
  ASSERT_TRUE(commit(a, "new", 1).ok());
  EXPECT_EQ(groups(), (Strings{"new", "old", "old.er"}));
  const auto described =
      run(a.node, a.engine.group_directory().describe_groups({"old", "ol"}, a.soon()));
  EXPECT_TRUE(described[0].ok());
  EXPECT_EQ(described[0].listing.state, "Empty");
  EXPECT_EQ(described[1].refusal, api::Refusal::group_not_found);

  EXPECT_TRUE(run(a.node, a.engine.offsets().delete_offsets("old", {at()}, a.soon())).front().ok());
  EXPECT_EQ(fetch_all("old"), Strings{"t/1=2"});
  EXPECT_TRUE(delete_group("old").ok());
  EXPECT_TRUE(delete_group("new").ok());
  EXPECT_EQ(delete_group("old").refusal, api::Refusal::group_not_found);
  EXPECT_EQ(get("old.t.1") + get("new.t.0") + get("old.er.t.0"), "nonenone3");
  EXPECT_EQ(groups(), Strings{"old.er"});
}

TEST_F(Offsets, a_key_with_two_readings_is_shown_in_both_unless_weir_wrote_it) {
  ASSERT_TRUE(create(a, {"x.t", 1, 1, {}}).ok());
  put("g.x.t.0", "5");
  EXPECT_EQ(fetch_all("g"), Strings{"x.t/0=5"});
  EXPECT_EQ(fetch_all("g.x"), Strings{"t/0=5"});
  EXPECT_TRUE(a.logger.text.contains("offset_key_is_ambiguous key=g.x.t.0"));
  EXPECT_EQ(delete_group("g").refusal, api::Refusal::group_not_found);
  EXPECT_EQ(get("g.x.t.0"), "5");

  ASSERT_TRUE(commit(a, "g.x", 6).ok());
  ASSERT_TRUE(commit(a, "g", 7, "x.t").ok());
  EXPECT_EQ(fetch(b, "g.x"), 6);
  EXPECT_EQ(fetch(b, "g", "x.t"), 7);
}

TEST_F(Offsets, go_with_a_topic_that_is_deleted_but_not_with_one_that_is_restored) {
  ASSERT_TRUE(commit(a, "g", 5).ok());
  put("old.t.0", "6");
  const nats::StreamConfig backup = model.stream("kafka-t-0")->config;
  model.delete_stream("kafka-t-0");
  ASSERT_EQ(ask(a, "t"), nullptr);
  ASSERT_TRUE(model.create(backup));
  ASSERT_NE(ask(a, "t"), nullptr);
  EXPECT_EQ(fetch(a, "g"), 5);

  ASSERT_TRUE(remove(a, at().topic).ok());
  ASSERT_TRUE(create(a, {"t", 2, 1, {}}).ok());
  EXPECT_EQ(fetch(a, "g"), -1);
  EXPECT_EQ(fetch(a, "old"), -1);
}

TEST_F(Offsets, topics_and_offsets_outlast_the_log_and_producer_ids_do_not_come_back) {
  ASSERT_TRUE(create(a, {"u", 1, 1, {{"compression.type", "lz4"}}}).ok());
  ASSERT_TRUE(commit(a, "g", 5).ok());
  const ProducerId before = run(a.node, a.engine.new_producer_id(a.soon())).value();
  EXPECT_GE(before.value, 1'000);
  EXPECT_NE(a.engine.catalog().cluster_id(), kOldClusterId);
  a.node.kill();
  b.node.kill();
  model.delete_stream(kLogStream);
  model.delete_stream(kObjectsStream);
  Gateway& c = start("c");
  EXPECT_EQ(c.config("u", "compression.type"), "lz4");
  EXPECT_EQ(read(c, {.group = "g"}).at(0).offset, 5);
  EXPECT_NE(run(c.node, c.engine.new_producer_id(c.soon())).value(), before);
}

TEST_F(Offsets, a_minute_without_a_leader_expires_nobody) {
  api::JoinRequest join{.group = "g",
                        .new_member = "m",
                        .session_timeout_ms = 6'000,
                        .rebalance_timeout_ms = 20'000,
                        .protocol_type = "consumer",
                        .protocols = {{"range", {}}},
                        .group_size_max = 10};
  const api::JoinAnswer joined = run(a.node, a.engine.groups().join(join, a.soon(), nullptr));
  const api::MemberId member{"g", "m", std::nullopt, joined.generation};
  ASSERT_TRUE(run(a.node, a.engine.groups().sync({.from = member}, a.soon(), nullptr)).ok());
  const std::set ids{a.engine.incarnation(), b.engine.incarnation()};
  model.lose_leader("", 1min);
  bool was_unready = false;
  for (int second = 0; second < 100; ++second) {
    ASSERT_TRUE(run(a.node, a.engine.groups().heartbeat(member, a.soon())).ok()) << second;
    world.run_for(1s);
    was_unready |= !a.engine.ready();
  }
  EXPECT_TRUE(was_unready);
  EXPECT_TRUE(a.engine.ready() && b.engine.ready());
  EXPECT_EQ((std::set{a.engine.incarnation(), b.engine.incarnation()}), ids);
  EXPECT_EQ(b.partitions("t"), 2);
  EXPECT_TRUE(run(a.node, a.engine.offsets().commit_offsets(member, {{.at = at(), .offset = 1}},
                                                            a.soon()))[0]
                  .ok());
}

TEST_F(Offsets, a_gateway_leaves_when_it_stops_and_stops_when_the_server_is_silent) {
  EXPECT_EQ(a.engine.feature_level(), FeatureLevel(2));
  EXPECT_EQ(a.engine.transactions(), nullptr);
  run(b.node, b.engine.stop(b.soon()));
  ASSERT_TRUE(run(a.node, a.engine.barrier(a.soon())));
  EXPECT_EQ(a.engine.catalog().brokers().size(), 1u);

  server.set_hook([](const nats::sim::Request& request) {
    using Kind = nats::sim::Fate::Kind;
    return nats::sim::Fate{request.message.subject.ends_with("LIST") ? Kind::lose_request
                                                                     : Kind::normal};
  });
  server.drop_clients();
  world.run_for(3s);
  const MonoTime deadline = a.soon(5s);
  run(a.node, a.engine.stop(deadline));
  EXPECT_LT(a.node.mono_now(), deadline);
}

}  // namespace
}  // namespace weir::gateway::testing
