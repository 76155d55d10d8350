// Topics that others make. This is also a golden test of docs/formats/gateway-topics.md.
#include "gateway/testing/gateway_rig.h"
#include "gateway/topics/layout.h"

namespace weir::gateway::testing {
namespace {

void lose_advisories(GatewayRig& rig) { rig.server.options().denied_subscribe = {"$JS.EVENT.>"}; }

TEST(Layout, names_streams_as_old_gateways_do) {
  EXPECT_EQ(stream_name("a-1", 20), "kafka-a-1-20");
  EXPECT_EQ(stream_name("a.b", 0), "kafka-a%2Eb-0");
  EXPECT_EQ(parse_stream_name("kafka-a-1-20"), (PartitionName{"a-1", 20}));
  EXPECT_EQ(parse_stream_name("kafka---0"), (PartitionName{"-", 0}));
  EXPECT_EQ(parse_stream_name("kafka-a%2Eb-0"), (PartitionName{"a.b", 0}));
  for (const char* other :
       {"kafka-0", "kafka--0", "kafka-a", "kafka-a-", "kafka-a-01", "kafka-%2E-0", "kafka-a%2eb-0",
        "kafka-a%2-0", "kafka-a-99999999999", "events-a-0"})
    EXPECT_FALSE(parse_stream_name(other)) << other;
  EXPECT_EQ(name_problem(std::string(247, 'a'), 10), "");
  EXPECT_TRUE(name_problem(std::string(247, 'a'), 11).contains("256 bytes"));
}

TEST(Layout, spells_a_mark) {
  const std::string hex = "000102030405060708090a0b0c0d0e0f";
  const Mark mark{*Nonce::from_hex(hex), 3, {{"a", "x =%20"}, {"retention.ms", "1000"}}};
  EXPECT_EQ(encode_mark(mark), "weir/1 " + hex + " 3 a=x%20%3D%2520 retention.ms=1000");
  EXPECT_EQ(parse_mark(encode_mark(mark)), mark);
  EXPECT_EQ(encode_mark({mark.creation}), "weir/1 " + hex);
  for (const std::string rest : {" ", " 0", " x", " 3 a", " 3 =b", "0"})
    EXPECT_FALSE(parse_mark("weir/1 " + hex + rest)) << rest;
}

TEST(Discovery, finds_ten_thousand_streams_at_the_start_with_few_requests) {
  GatewayRig rig;
  for (int i = 0; i < 10'000; ++i) {
    nats::StreamConfig stream = rig.old_stream("t-" + std::to_string(i / 2), i % 2);
    stream.max_age = 1h;
    ASSERT_TRUE(rig.model.create(stream));
  }
  Gateway& a = rig.start("a");
  EXPECT_EQ(a.engine.catalog().topic_count(), 5'000u);
  EXPECT_EQ(a.partitions("t-4999"), 2);
  EXPECT_EQ(a.config("t-7", "retention.ms"), "3600000");
  EXPECT_EQ(a.engine.catalog().cluster_id(), kOldClusterId);
  EXPECT_LT(rig.server.count(), 300u);
}

TEST(Discovery, limits_only_streams_that_have_no_limit_and_did_not_ask_for_that) {
  GatewayRig rig;
  ASSERT_TRUE(rig.model.create(rig.old_stream("free", 0)));
  nats::StreamConfig counted = rig.old_stream("counted", 0);
  counted.max_messages = 5;
  ASSERT_TRUE(rig.model.create(counted));
  ASSERT_TRUE(rig.model.create({.name = "events", .subjects = {"events"}}));
  Gateway& a = rig.start("a");
  EXPECT_EQ(rig.model.stream("kafka-free-0")->config.max_age, 168h);
  EXPECT_EQ(rig.model.stream("kafka-free-0")->config.max_bytes, 256 << 20);
  EXPECT_EQ(rig.model.stream("kafka-counted-0")->config.max_bytes, -1);
  EXPECT_EQ(rig.model.stream("events")->config.max_bytes, -1);

  const api::AlterConfig keep_all{.name = "free",
                                  .changes = {{"retention.ms", "-1"}, {"retention.bytes", "-1"}}};
  ASSERT_TRUE(rig.run(a.node, a.engine.alter_configs({keep_all}, a.soon())).front().ok());
  rig.start("b");
  EXPECT_TRUE(has_no_limit(rig.model.stream("kafka-free-0")->config));
}

TEST(Discovery, deletes_no_message_of_a_stream_that_may_be_anothers) {
  GatewayRig rig;
  const std::vector<nats::StreamConfig> others = {
      {.name = "kafka-events-2025", .subjects = {"ev"}},
      {.name = "kafka-served-0", .subjects = {"served"}},
      {.name = "kafka-two-0", .subjects = {"kafka.two.0", "two"}},
      rig.old_stream("old", 3)};
  std::vector<nats::StreamConfig> all = others;
  all.push_back(rig.old_stream("old", 0));
  all.push_back({.name = "kafka-old-1", .subjects = {"kafka-old-1.data"}});
  for (const nats::StreamConfig& stream : all) {
    ASSERT_TRUE(rig.model.create(stream));
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(rig.model.append({stream.subjects.front()}));
  }
  rig.world.run_for(2h);
  ASSERT_TRUE(rig.model.append({"kafka.old.0"}));
  Gateway& a = rig.start("a", {.retention = 1h});
  EXPECT_EQ(a.partitions("served"), 1);
  for (const std::string stream : {"kafka-old-0", "kafka-old-1"})
    EXPECT_TRUE(a.logger.text.contains(
        "stream_limited stream=" + stream +
        " retention_ms=3600000 retention_bytes=268435456 messages_deleted=3 "))
        << a.logger.text;

  ASSERT_TRUE(rig.remove(a, a.topic("old")->id).ok());
  for (const nats::StreamConfig& stream : others) {
    ASSERT_NE(rig.model.stream(stream.name), nullptr) << stream.name;
    EXPECT_EQ(rig.model.stream(stream.name)->messages.size(), 3u) << stream.name;
  }
}

TEST(Discovery, serves_a_stream_that_it_cannot_limit) {
  GatewayRig rig({.store_bytes_max = 100 << 20});
  ASSERT_TRUE(rig.model.create(rig.old_stream("t", 0)));
  Gateway& a = rig.start("a");
  EXPECT_EQ(a.config("t", "retention.bytes"), "-1");
  EXPECT_TRUE(a.logger.text.contains("stream_stays_unlimited stream=kafka-t-0"));
}

TEST(Discovery, follows_what_other_programs_do) {
  GatewayRig rig;
  Gateway& a = rig.start("a");
  rig.create_old("t", 0, 2);
  rig.world.run_for(1s);
  ASSERT_EQ(a.partitions("t"), 2);
  const TopicId first = a.topic("t")->id;

  rig.create_old("t", 2, 5);
  nats::StreamConfig changed = rig.model.stream("kafka-t-0")->config;
  changed.max_age = 1h;
  changed.max_message_bytes = 10'000;
  ASSERT_TRUE(rig.run(rig.jetstream.update_stream(changed, rig.soon())));
  rig.world.run_for(1s);
  EXPECT_EQ(a.partitions("t"), 5);
  EXPECT_EQ(a.config("t", "retention.ms"), "3600000");
  EXPECT_LT(std::stoi(a.config("t", "max.message.bytes")), 10'000);

  ASSERT_TRUE(rig.run(rig.jetstream.delete_stream("kafka-t-0", rig.soon())));
  rig.create_old("t", 0, 1);
  rig.world.run_for(1s);
  ASSERT_EQ(a.partitions("t"), 5);
  EXPECT_NE(a.topic("t")->id, first);

  ASSERT_TRUE(rig.run(rig.jetstream.delete_stream("kafka-t-0", rig.soon())));
  rig.world.run_for(1s);
  EXPECT_EQ(a.topic("t"), nullptr);
}

TEST(Discovery, needs_no_advisories) {
  GatewayRig rig;
  lose_advisories(rig);
  Gateway& a = rig.start("a");
  rig.create_old("asked", 0, 3);
  rig.create_old("unasked", 0, 1);
  rig.world.run_for(1s);
  ASSERT_EQ(a.engine.catalog().topic_count(), 0u);
  ASSERT_NE(rig.ask(a, "asked"), nullptr);
  EXPECT_EQ(a.partitions("asked"), 3);
  rig.model.delete_stream("kafka-asked-0");
  rig.world.run_for(11min);
  EXPECT_EQ(a.partitions("unasked"), 1);
  EXPECT_EQ(a.topic("asked"), nullptr);
  EXPECT_TRUE(a.logger.text.contains("streams_without_topic streams=2"));

  rig.create_old("meanwhile", 0, 1);
  rig.server.drop_clients();
  rig.world.run_for(5s);
  EXPECT_EQ(a.partitions("meanwhile"), 1);
}

TEST(Discovery, shrinks_a_topic_late_and_never_to_a_gap) {
  GatewayRig rig;
  Gateway& a = rig.start("a");
  ASSERT_TRUE(rig.create(a, {"top", 3, 1, {{"compression.type", "lz4"}}}).ok());
  ASSERT_TRUE(rig.create(a, {"gap", 4, 1, {}}).ok());
  for (const char* stream : {"kafka-top-2", "kafka-gap-1", "kafka-gap-3"})
    ASSERT_TRUE(rig.run(rig.jetstream.delete_stream(stream, rig.soon())));
  rig.world.run_for(2min);
  EXPECT_EQ(a.partitions("top"), 3);
  rig.world.run_for(2min);
  EXPECT_EQ(a.partitions("top"), 2);
  EXPECT_EQ(a.config("top", "compression.type"), "lz4");
  EXPECT_EQ(a.partitions("gap"), 4);
}

TEST(Discovery, tells_of_streams_that_are_gone_and_invents_no_end_for_them) {
  GatewayRig rig;
  Gateway& a = rig.start("a");
  ASSERT_TRUE(rig.remove(a, rig.create(a, {"wanted", 20, 1, {}}).id).ok());
  const TopicId id = rig.create(a, {"t", 4, 1, {}}).id;
  for (const char* stream : {"kafka-t-3", "kafka-t-1"})
    ASSERT_TRUE(rig.run(rig.jetstream.delete_stream(stream, rig.soon())));
  rig.world.run_for(20s);
  ASSERT_TRUE(rig.run(a.node, a.engine.barrier(a.soon(), {{.name = "t", .partitions = {2, 3}}})));
  EXPECT_TRUE(a.engine.catalog().partition({id, PartitionIndex(2)}));
  EXPECT_FALSE(a.engine.catalog().partition({id, PartitionIndex(3)}));
  rig.world.run_for(1s);
  EXPECT_TRUE(a.logger.text.contains("topic_lacks_streams topic=t "));

  ASSERT_TRUE(rig.run(rig.jetstream.delete_stream("kafka-t-0", rig.soon())));
  rig.world.run_for(1s);
  EXPECT_TRUE(a.logger.text.contains("topic_vanished topic=t "));
  EXPECT_FALSE(a.logger.text.contains("topic=wanted")) << a.logger.text;
}

TEST(Discovery, keeps_a_topic_whose_creation_time_an_old_server_changes) {
  GatewayRig rig({.version = nats::sim::kOldServer});
  rig.create_old("t", 0, 1);
  const nats::UnixNanos created = rig.model.stream("kafka-t-0")->created;
  rig.server.restart(1s);
  rig.world.run_for(5s);
  Gateway& a = rig.start("a");
  const TopicId id = a.topic("t")->id;
  rig.server.restart(1s);
  rig.world.run_for(10s);
  ASSERT_NE(rig.model.stream("kafka-t-0")->created, created);
  ASSERT_NE(rig.ask(a, "t"), nullptr);
  EXPECT_EQ(a.topic("t")->id, id);
}

TEST(Discovery, takes_a_stream_without_a_leader_neither_for_missing_nor_for_a_reason_not_to_start) {
  GatewayRig rig;
  rig.create_old("away", 0, 1);
  const TopicId id = rig.start("a").topic("away")->id;
  lose_advisories(rig);
  ASSERT_TRUE(rig.model.create(rig.old_stream("here", 0)));
  rig.model.lose_leader("kafka-away-0", 1h);
  Gateway& b = rig.start("b");
  EXPECT_EQ(b.partitions("here"), 1);
  rig.world.run_for(11min);
  ASSERT_NE(rig.ask(b, "away"), nullptr);
  EXPECT_EQ(b.topic("away")->id, id);
}

}  // namespace
}  // namespace weir::gateway::testing
