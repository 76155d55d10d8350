// No command, and no answer of the log, stops the writes of a broker for good.
#include <gtest/gtest.h>

#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

using testing::noise;
using testing::quick_options;
using testing::SteeredBroker;

class ProposerTest : public testing::SteeredCluster {
 protected:
  void begin_sync(SteeredBroker& broker, std::size_t bytes) {
    api::SyncRequest request;
    request.from = {"no-such-group", "no-such-member", std::nullopt, 1};
    for (std::size_t i = 0; i < 8; ++i)
      request.assignments.emplace_back("m" + std::to_string(i),
                                       SharedBytes::copy_of(as_bytes(noise(bytes / 8 - i * 8))));
    begin(broker, broker->groups().sync(std::move(request), soon(broker.host), &cancelled_),
          synced_);
  }
  bool cancelled_ = false;
  std::optional<api::SyncAnswer> synced_;
};

TEST_F(ProposerTest, a_command_that_fits_no_entry_is_refused_and_writes_go_on) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  begin_sync(a, 16u << 20);
  world_.run_for(1ms);
  ASSERT_TRUE(synced_ && synced_->failure);
  EXPECT_EQ(synced_->failure->code, ErrorCode::too_large);
  EXPECT_TRUE(writes(a, at));
}

TEST_F(ProposerTest, a_large_command_beside_a_flush_gets_an_entry_of_its_own) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  a.log.create_takes = 200ms;
  send(a, at, "first");
  world_.run_for(10ms);
  Answer& flush = send(a, at, noise(900u << 10));
  world_.run_for(10ms);
  begin_sync(a, 15'872u << 10);
  world_.run_for(2s);
  EXPECT_TRUE(acknowledged(flush));
  ASSERT_TRUE(synced_);
  EXPECT_FALSE(synced_->failure) << "the fold judges it";
}

TEST_F(ProposerTest, a_flush_larger_than_an_entry_is_never_inline) {
  Options options = quick_options("a");
  options.inline_bytes = 32u << 20;
  SteeredBroker& a = steered(options);
  EXPECT_TRUE(writes(a, topic(a), std::string(17u << 20, 'x')));
}

TEST_F(ProposerTest, a_request_longer_than_the_fold_decompresses_becomes_several_commands) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  a.log.create_takes = 500ms;
  std::vector<api::AlterConfig> changes(1'000);
  for (std::size_t i = 0; i < changes.size(); ++i) {
    changes[i].name = i == 999 ? "t" : "t" + std::to_string(i);
    for (const char* key : {"a", "b", "c"})
      changes[i].changes.emplace_back(key, std::string(16'000, '1'));
  }
  auto outcomes = get(node("a"), a->alter_configs(std::move(changes), soon("a")));
  EXPECT_EQ(outcomes.front().refusal, api::Refusal::unknown_topic);
  EXPECT_TRUE(outcomes.back().ok());
  EXPECT_TRUE(writes(a, at));
}

TEST_F(ProposerTest, records_that_the_log_has_no_room_for_do_not_hold_up_a_deletion) {
  SteeredBroker& a = steered(quick_options("a"));
  a.log.bytes_max = 1'000;
  for (ErrorCode code : {ErrorCode::out_of_space, ErrorCode::too_large}) {
    api::PartitionRef at = topic(a);
    a.log.above_bytes_max = code;
    a.log.local = code == ErrorCode::out_of_space;
    Answer& answer = send(a, at, noise(2'000));
    world_.run_for(1ms);
    ASSERT_TRUE(get(node("a"), a->delete_topics({at.topic}, soon("a"))).front().ok());
    ASSERT_TRUE(answer && answer->front().failure);
    EXPECT_EQ(answer->front().failure->code, code);
  }
}

TEST_F(ProposerTest, an_unclear_create_before_the_disk_is_full_holds_nothing_up) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  world_.run_for(1s);
  a.log.local = a.log.creates_unclear = true;
  Answer& answer = send(a, at, noise(2'000));
  world_.run_for(100ms);
  a.log.creates_unclear = false;
  a.log.bytes_max = 1'000;
  a.log.on_create = [](const BytesChain& entry) {
    EXPECT_FALSE(state::decode_entry(entry.flatten()).value().malformed);
  };
  EXPECT_TRUE(writes(a, at, "small"));
  EXPECT_TRUE(answer && !acknowledged(answer));
}

TEST_F(ProposerTest, a_create_that_is_refused_after_it_landed_keeps_its_outcome) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  world_.run_for(1s);
  a.log.bytes_max = 1'000;
  a.log.refused_creates_land = true;
  Answer& large = send(a, at, noise(2'000));
  world_.run_for(1ms);
  EXPECT_EQ(produce("a", a.engine, testing::batch_of(at, {"small"})).base_offset, Offset(1));
  EXPECT_TRUE(acknowledged(large));
}

TEST_F(ProposerTest, a_broker_on_a_full_disk_ends_at_once) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  a.log.local = true;
  a.log.bytes_max = 0;
  send(a, at, "x");
  world_.run_for(5s);
  const MonoTime begun = a->loop().now();
  run(node("a"), a->stop(begun + 30s));
  EXPECT_LT(a->loop().now() - begun, 5s);
}

TEST_F(ProposerTest, a_log_that_hangs_makes_the_broker_not_ready_for_all_that_time) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  for (bool idle : {true, false}) {
    a.log.create_takes = 8s;
    a.log.read_takes = 40s;
    a.log.creates_unclear = a.log.reads_fail = true;
    if (!idle) send(a, at, "x");
    world_.run_for(8s);
    EXPECT_FALSE(world_.run_while([&] { return !a->ready(); }, 50s)) << idle;
    a.log.create_takes = a.log.read_takes = 5ms;
    a.log.creates_unclear = a.log.reads_fail = false;
    world_.run_for(45s);
    EXPECT_TRUE(a->ready()) << a->commit_trouble();
  }
}

TEST_F(ProposerTest, without_room_records_are_refused_and_all_else_goes_on) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  a->note_room(1'000);
  EXPECT_TRUE(writes(a, at, noise(1'000)));
  EXPECT_FALSE(writes(a, at));
  EXPECT_FALSE(a->ready());
  EXPECT_TRUE(get(node("a"), a->delete_records({{at, Offset(-1)}}, soon("a"))).front().ok());
  a->note_room(1'000);
  EXPECT_TRUE(writes(a, at));
  EXPECT_TRUE(a->ready());
}

class BusyProposerTest : public ProposerTest {
 protected:
  /// Makes a broker whose log is a bucket; "a" reads it a little faster than others.
  SteeredBroker& distant(const char* host) {
    Options options = quick_options(host);
    options.beat = {.on = true, .requests_per_second = 1'000};
    SteeredBroker& broker = make(options);
    broker.log.create_takes = 20ms;
    broker.log.read_takes = host == std::string_view("a") ? 4ms : 5ms;
    return broker;
  }
  SteeredBroker& started(SteeredBroker& broker) {
    EXPECT_TRUE(get(node(broker.host), broker->start(soon(broker.host))).has_value());
    return broker;
  }
  void keep_a_busy(Duration time) {
    for (Duration spent{}; spent < time; spent += 10ms) {
      send(a_, at_, "a");
      world_.run_for(10ms);
    }
  }

  SteeredBroker& a_ = started(distant("a"));
  const api::PartitionRef at_ = topic(a_);
};

TEST_F(BusyProposerTest, a_broker_that_always_has_commands_lets_its_peers_write) {
  SteeredBroker& b = started(distant("b"));
  const Incarnation first = b.incarnation();
  keep_a_busy(500ms);
  for (int second = 0; second < 12; ++second) {
    const Answer& answer = send(b, at_, "b");
    keep_a_busy(1s);
    EXPECT_TRUE(acknowledged(answer)) << second;
  }
  EXPECT_EQ(b.incarnation(), first);
}

TEST_F(BusyProposerTest, a_lone_broker_that_always_has_commands_lets_another_register) {
  keep_a_busy(500ms);
  SteeredBroker& b = distant("b");
  std::optional<Result<void>> start;
  begin(b, b->start(b->loop().now() + 60s), start);
  keep_a_busy(12s);
  EXPECT_TRUE(start && start->has_value());
  world_.run_while([&] { return !start; }, 60s);
}

}  // namespace
}  // namespace weir::engine
