#include "gateway/testing/gateway_rig.h"
#include "gateway/topics/layout.h"

namespace weir::gateway::testing {
namespace {

using nats::sim::Fate;
using nats::sim::Request;

const api::NewTopic kTopic{"t.x", 4, 1, {{"compression.type", "lz4"}, {"retention.ms", "5000"}}};

void expect_whole(GatewayRig& rig, Gateway& at, const api::NewTopic& topic) {
  ASSERT_NE(rig.ask(at, topic.name), nullptr);
  EXPECT_EQ(at.partitions(topic.name), topic.partitions);
  for (const auto& [key, value] : topic.configs) EXPECT_EQ(at.config(topic.name, key), value);
  for (std::int32_t p = 0; p < topic.partitions; ++p) {
    const nats::sim::Stream* stream = rig.model.stream(stream_name(topic.name, p));
    ASSERT_NE(stream, nullptr) << p;
    EXPECT_EQ(retention_of(stream->config, kRetentionMs), at.config(topic.name, kRetentionMs)) << p;
  }
}

/// Lets the gateway "a" die right after its first, second, … request of what `begin` starts, until
/// that ends in time. `finish` goes on at the gateway "b".
void break_off_everywhere(const std::function<void(GatewayRig&, Gateway&)>& prepare,
                          const std::function<std::function<bool()>(GatewayRig&, Gateway&)>& begin,
                          const std::function<void(GatewayRig&, Gateway&)>& finish) {
  for (int allowed = 1;; ++allowed) {
    SCOPED_TRACE("after request " + std::to_string(allowed));
    GatewayRig rig;
    Gateway& a = rig.start("a");
    Gateway& b = rig.start("b");
    prepare(rig, a);
    rig.world.run_for(1s);
    int seen = 0;
    rig.server.set_hook([&](const Request& request) {
      const bool lost = request.client == "a" && ++seen > allowed;
      return Fate{lost ? Fate::Kind::lose_request : Fate::Kind::normal};
    });
    const std::function<bool()> ended = begin(rig, a);
    rig.world.run_while([&] { return seen <= allowed && !ended(); }, 10s);
    const bool in_time = ended();
    a.node.kill();
    rig.world.run_for(allowed % 2 == 0 ? 1s : 0s);
    finish(rig, b);
    if (!in_time) continue;
    EXPECT_GT(allowed, 5);
    return;
  }
}

template <class T>
std::function<bool()> ends(GatewayRig& rig, Gateway& at, rt::Task<T> task) {
  return [result = rig.begin(at, std::move(task))] { return result->has_value(); };
}

void create_topic(GatewayRig& rig, Gateway& at) { ASSERT_TRUE(rig.create(at, kTopic).ok()); }

TEST(Changes, a_creation_that_was_broken_off_is_whole_or_leaves_way_for_another) {
  const api::NewTopic smaller{"t.x", 2, 1, {{"retention.ms", "9000"}}};
  break_off_everywhere(
      [](GatewayRig&, Gateway&) {},
      [](GatewayRig& rig, Gateway& a) {
        return ends(rig, a, a.engine.create_topics({kTopic}, a.soon()));
      },
      [&](GatewayRig& rig, Gateway& b) {
        const api::CreateTopicOutcome again = rig.create(b, smaller);
        ASSERT_TRUE(again.ok() || again.refusal == api::Refusal::topic_exists);
        expect_whole(rig, b, again.ok() ? smaller : kTopic);
        if (!again.ok()) return;
        // A stream that was left behind a gap is taken when the topic reaches it.
        EXPECT_TRUE(rig.run(b.node, b.engine.create_partitions({{again.id, 4}}, b.soon()))[0].ok());
        expect_whole(rig, b, {"t.x", 4, 1, smaller.configs});
      });
}

TEST(Changes, a_growth_that_was_broken_off_can_be_repeated) {
  api::NewTopic grown = kTopic;
  grown.partitions = 7;
  const auto grow = [](Gateway& at) {
    return at.engine.create_partitions({{at.topic("t.x")->id, 7}}, at.soon());
  };
  break_off_everywhere(
      create_topic, [&](GatewayRig& rig, Gateway& a) { return ends(rig, a, grow(a)); },
      [&](GatewayRig& rig, Gateway& b) {
        const api::Outcome again = rig.run(b.node, grow(b)).front();
        EXPECT_TRUE(again.ok() || again.refusal == api::Refusal::invalid_partitions);
        expect_whole(rig, b, grown);
      });
}

rt::Task<std::vector<api::Outcome>> set_retention(Gateway& at, std::string ms) {
  return at.engine.alter_configs({{.name = "t.x", .changes = {{"retention.ms", std::move(ms)}}}},
                                 at.soon());
}

TEST(Changes, an_alteration_that_was_broken_off_can_be_repeated) {
  break_off_everywhere(
      create_topic,
      [](GatewayRig& rig, Gateway& a) { return ends(rig, a, set_retention(a, "7000")); },
      [](GatewayRig& rig, Gateway& b) {
        EXPECT_TRUE(rig.run(b.node, set_retention(b, "7000")).front().ok());
        expect_whole(rig, b, {"t.x", 4, 1, {{"retention.ms", "7000"}}});
      });
}

TEST(Changes, a_deletion_that_was_broken_off_can_be_repeated) {
  break_off_everywhere(
      create_topic,
      [](GatewayRig& rig, Gateway& a) {
        return ends(rig, a, a.engine.delete_topics({a.topic("t.x")->id}, a.soon()));
      },
      [](GatewayRig& rig, Gateway& b) {
        if (const api::TopicInfo* topic = rig.ask(b, "t.x"))
          EXPECT_TRUE(rig.remove(b, topic->id).ok());
        EXPECT_EQ(rig.ask(b, "t.x"), nullptr);
        EXPECT_EQ(rig.partition_streams().size(), 0u);
      });
}

TEST(Changes, two_gateways_at_once_end_with_the_work_of_one) {
  const api::NewTopic other{"t.x", 2, 1, {{"compression.type", "zstd"}, {"retention.ms", "9000"}}};
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    GatewayRig rig({}, seed);
    Gateway& a = rig.start("a");
    Gateway& b = rig.start("b");
    rig.server.set_hook([&](const Request& request) {
      const bool lost =
          request.message.subject.contains(".kafka-") && rig.world.random().below(60) == 0;
      return Fate{lost ? Fate::Kind::lose_answer : Fate::Kind::normal,
                  static_cast<std::int64_t>(rig.world.random().below(40)) * 1ms};
    });
    const auto by_a = rig.begin(a, a.engine.create_topics({kTopic}, a.soon(60s)));
    const auto by_b = rig.begin(b, b.engine.create_topics({other}, b.soon(60s)));
    ASSERT_TRUE(rig.world.run_while([&] { return !*by_a || !*by_b; }, 70s));
    const bool a_won = (*by_a)->front().ok();
    ASSERT_TRUE((a_won ? *by_a : *by_b)->front().ok());
    EXPECT_EQ((a_won ? *by_b : *by_a)->front().refusal, api::Refusal::topic_exists);
    rig.server.set_hook([&](const Request&) {
      return Fate{.request_delay = static_cast<std::int64_t>(rig.world.random().below(40)) * 1ms};
    });
    expect_whole(rig, a, a_won ? kTopic : other);
    expect_whole(rig, b, a_won ? kTopic : other);
    EXPECT_EQ(rig.partition_streams().size(), a_won ? 4u : 2u);

    // A mismatch of the guard makes the handler ask again.
    const auto set_a = rig.begin(a, set_retention(a, "1000"));
    const auto set_b = rig.begin(b, set_retention(b, "2000"));
    ASSERT_TRUE(rig.world.run_while([&] { return !*set_a || !*set_b; }, 70s));
    if (!(*set_a)->front().ok())
      ASSERT_TRUE(rig.run(a.node, set_retention(a, "1000")).front().ok());
    if (!(*set_b)->front().ok())
      ASSERT_TRUE(rig.run(b.node, set_retention(b, "2000")).front().ok());
    expect_whole(rig, a, {"t.x", a_won ? 4 : 2, 1, {}});

    const TopicId id = a.topic("t.x")->id;
    const auto grown = rig.begin(a, a.engine.create_partitions({{id, 6}}, a.soon()));
    const auto gone = rig.begin(b, b.engine.delete_topics({id}, b.soon()));
    ASSERT_TRUE(rig.world.run_while([&] { return !*grown || !*gone; }, 70s));
    EXPECT_TRUE((*gone)->front().ok());
    ASSERT_TRUE(rig.create(a, kTopic).ok());
    expect_whole(rig, b, kTopic);
  }
}

TEST(Changes, a_slow_deletion_spares_a_new_topic_of_the_same_name) {
  GatewayRig rig;
  Gateway& a = rig.start("a");
  Gateway& b = rig.start("b");
  const TopicId id = rig.create(a, kTopic).id;
  rig.server.set_hook([](const Request& request) {
    const bool lost = request.client == "a" && request.message.subject.contains("STREAM.DELETE");
    return Fate{lost ? Fate::Kind::lose_request : Fate::Kind::normal};
  });
  const auto slow = rig.begin(a, a.engine.delete_topics({id}, a.soon()));
  rig.world.run_for(1s);
  rig.server.set_hook({});
  ASSERT_TRUE(rig.remove(b, id).ok());
  ASSERT_TRUE(rig.create(b, kTopic).ok());
  ASSERT_TRUE(rig.world.run_while([&] { return !*slow; }, 20s));
  expect_whole(rig, b, kTopic);
}

TEST(Changes, what_finds_no_room_is_refused_with_the_sizes_and_leaves_nothing) {
  GatewayRig rig({.store_bytes_max = 1 << 30});
  Gateway& a = rig.start("a");
  const api::CreateTopicOutcome refused = rig.create(a, {"t.x", 6, 1, {}});
  ASSERT_TRUE(refused.failure);
  EXPECT_EQ(refused.failure->code, ErrorCode::too_large);
  EXPECT_TRUE(refused.failure->message.contains("256MiB")) << refused.failure->message;
  EXPECT_EQ(rig.partition_streams().size(), 0u);

  ASSERT_TRUE(rig.create(a, {"t.x", 3, 1, {{"retention.bytes", "1000000"}}}).ok());
  const api::AlterConfig larger{.name = "t.x", .changes = {{"retention.bytes", "400000000"}}};
  const api::Outcome altered = rig.run(a.node, a.engine.alter_configs({larger}, a.soon())).front();
  ASSERT_TRUE(altered.failure);
  EXPECT_EQ(altered.failure->code, ErrorCode::too_large);
  for (const std::string& stream : rig.partition_streams())
    EXPECT_EQ(rig.model.stream(stream)->config.max_bytes, 1'000'000) << stream;
}

TEST(Changes, what_jetstream_cannot_give_is_refused_with_a_sentence) {
  GatewayRig rig;
  Gateway& a = rig.start("a");
  for (const std::int16_t replicas : {std::int16_t{3}, std::int16_t{6}}) {
    const api::CreateTopicOutcome outcome = rig.create(a, {"t", 2, replicas, {}});
    EXPECT_EQ(outcome.refusal, api::Refusal::invalid_replication_factor);
    EXPECT_TRUE(outcome.reason.contains("replicas")) << outcome.reason;
  }
  ASSERT_TRUE(rig.create(a, {"a.b", 1, 1, {}}).ok());
  EXPECT_EQ(rig.create(a, {"a_b", 1, 1, {}}).refusal, api::Refusal::topic_name_collision);
  EXPECT_TRUE(
      rig.create(a, {"many", 10'001, 1, {}}).failure.value().message.contains("at most 10000"));
  EXPECT_EQ(rig.partition_streams().size(), 1u);

  const auto problem = [&](std::string key, std::string value) {
    return a.engine.config_problem(
        {.name = "a.b", .changes = {{std::move(key), std::move(value)}}});
  };
  EXPECT_TRUE(problem("cleanup.policy", "compact,delete").contains("batches, not keys"));
  EXPECT_TRUE(problem("retention.ms", "99").contains("100ms"));
  EXPECT_TRUE(problem("max.message.bytes", "2000000").contains("max_payload"));
  EXPECT_EQ(problem("cleanup.policy", "delete"), "");

  ASSERT_TRUE(rig.model.create(rig.old_stream("used", 1)));
  ASSERT_TRUE(rig.model.append({"kafka.used.1"}));
  for (const std::int32_t partitions : {1, 3})
    EXPECT_TRUE(rig.create(a, {"used", partitions, 1, {}})
                    .failure.value()
                    .message.contains("kafka-used-1"));
  EXPECT_EQ(rig.model.stream("kafka-used-1")->last, 1u);
}

TEST(Changes, no_topic_takes_a_stream_that_may_be_anothers) {
  GatewayRig rig;
  ASSERT_TRUE(rig.model.create({.name = "kafka-t-2", .subjects = {"ev"}}));
  Gateway& a = rig.start("a");
  for (const std::int32_t partitions : {2, 3, 5})
    EXPECT_TRUE(
        rig.create(a, {"t", partitions, 1, {}}).failure.value().message.contains("kafka-t-2"));
  const TopicId id = rig.create(a, {"t", 1, 1, {}}).id;
  for (const std::int32_t partitions : {2, 3, 5}) {
    const auto grown = rig.run(a.node, a.engine.create_partitions({{id, partitions}}, a.soon()));
    EXPECT_TRUE(grown.front().failure.value().message.contains("kafka-t-2"));
  }
  ASSERT_TRUE(rig.remove(a, id).ok());
  EXPECT_EQ(rig.partition_streams(), std::vector<std::string>{"kafka-t-2"});
}

TEST(Changes, a_refused_alteration_gives_each_stream_its_own_limit_back) {
  GatewayRig rig({.store_bytes_max = 1 << 30});
  nats::StreamConfig first = rig.old_stream("t", 0);
  first.max_bytes = 1;
  ASSERT_TRUE(rig.model.create(first));
  ASSERT_TRUE(rig.model.create({.name = "kafka-t-1", .subjects = {"ev"}}));
  ASSERT_TRUE(rig.model.append({"ev"}));
  Gateway& a = rig.start("a");
  const api::AlterConfig larger{.name = "t", .changes = {{"retention.bytes", "600000000"}}};
  ASSERT_TRUE(rig.run(a.node, a.engine.alter_configs({larger}, a.soon())).front().failure);
  EXPECT_TRUE(has_no_limit(rig.model.stream("kafka-t-1")->config));
  EXPECT_EQ(rig.model.stream("kafka-t-1")->messages.size(), 1u);
}

TEST(Changes, a_refusal_names_the_option_that_asks_for_too_many_replicas) {
  GatewayRig rig;
  EXPECT_FALSE(rig.create(rig.start("a"), {"t", 1, 3, {}}).reason.contains("--replicas"));
  const std::string reason = rig.create(rig.start("b", {.replicas = 3}), {"t", 1, 1, {}}).reason;
  EXPECT_TRUE(reason.contains("--replicas 3")) << reason;
  EXPECT_FALSE(reason.contains("replication factor")) << reason;
}

TEST(Changes, a_topic_shows_what_its_streams_do_differently_from_the_defaults) {
  struct Defaults final : api::TopicConfigs {
    std::optional<std::string> value(const api::Catalog&, const api::TopicInfo&,
                                     std::string_view name) const override {
      return name == kRetentionMs      ? "60000"
             : name == kRetentionBytes ? "-1"
             : name == kMessageBytes   ? "1048588"
                                       : "compact";
    }
  } defaults;
  GatewayRig rig({.max_payload = 8 << 20, .servers = 3});
  Gateway& a = rig.start("a", {.replicas = 3}, &defaults);
  ASSERT_TRUE(rig.create(a, {"t.x", 1, 1, {{"retention.ms", "9223372036854775807"}}}).ok());
  const nats::sim::Stream* stream = rig.model.stream("kafka-t%2Ex-0");
  EXPECT_EQ(stream->config.subjects, std::vector<std::string>{"kafka-t%2Ex-0.data"});
  EXPECT_TRUE(has_no_limit(stream->config));
  EXPECT_EQ(a.topic("t.x")->replication_factor, 3);
  EXPECT_EQ(a.config("t.x", "retention.ms"), "9223372036854775807");
  EXPECT_EQ(a.config("t.x", "cleanup.policy"), "delete");
  EXPECT_GT(std::stoi(a.config("t.x", "max.message.bytes")), 8'000'000);
  EXPECT_EQ(a.topic("t.x")->configs.size(), 3u);

  const api::AlterConfig reset{.name = "t.x",
                               .guard_version = a.topic("t.x")->config_version,
                               .changes = {{"retention.ms", std::nullopt}}};
  ASSERT_TRUE(rig.run(a.node, a.engine.alter_configs({reset}, a.soon())).front().ok());
  EXPECT_EQ(rig.model.stream("kafka-t%2Ex-0")->config.max_age, 1min);
  EXPECT_EQ(a.config("t.x", "retention.ms"), "unset");
  EXPECT_EQ(rig.run(a.node, a.engine.alter_configs({reset}, a.soon())).front().refusal,
            api::Refusal::guard_mismatch);
}

}  // namespace
}  // namespace weir::gateway::testing
