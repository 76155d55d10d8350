// Registration and expiry while the log is slow or away.
#include <gtest/gtest.h>

#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

using testing::quick_options;
using testing::SteeredBroker;

class MembershipTest : public testing::SteeredCluster {};

TEST_F(MembershipTest, a_slow_registration_commits_nothing_twice) {
  SteeredBroker& a = steered(quick_options("a"));
  SteeredBroker& b = steered(quick_options("b"));
  api::PartitionRef at = topic(a);
  a.log.hold = true;
  Answer& answer = send(a, at, "once");
  await_expiry(a);
  world_.run_for(4s);
  a.log.permits = 1;  // The old create loses; the next one, with the registration, hangs.
  world_.run_for(1s);
  node("b").pause();  // Nobody else takes its position meanwhile.
  world_.run_for(12s);
  a.log.hold = false;
  world_.run_for(3s);
  node("b").resume();
  world_.run_for(10s);
  EXPECT_TRUE(acknowledged(answer));
  EXPECT_EQ(testing::values_of(records(b, at)), std::vector<std::string>{"once"});
}

TEST_F(MembershipTest, an_outage_of_any_length_expires_nobody) {
  const std::vector<SteeredBroker*> brokers{
      &steered(quick_options("a")), &steered(quick_options("b")), &steered(quick_options("c"))};
  world_.run_for(5s);
  const state::State& state = brokers.front()->engine->follower().state();
  const LeaderEpoch before = state.placement_epoch();
  for (bool reads_too : {true, false})
    for (Duration length : {2s, 5s, 6s, 7s, 8s, 10s, 20s, 100s}) {
      for (bool down : {true, false}) {
        for (SteeredBroker* broker : brokers) {
          broker->log.creates_unclear = down;
          broker->log.reads_fail = down && reads_too;
        }
        world_.run_for(down ? length : 13s);
      }
      ASSERT_EQ(state.placement_epoch(), before) << length / 1s << " s, reads too: " << reads_too;
    }
}

TEST_F(MembershipTest, a_broker_that_an_outage_left_behind_overtakes_a_busy_peer_in_time) {
  for (bool paid : {false, true}) {
    auto start = [&](const std::string& host) -> SteeredBroker& {
      Options options = quick_options(host + (paid ? "-paid" : ""));
      options.beat.on = paid && host == "far";
      options.poll_busy = options.poll_quiet = 1h;
      options.snapshot_entries = 1'000'000;
      return steered(options);
    };
    SteeredBroker& busy = start("busy");
    SteeredBroker& far = start("far");
    const api::PartitionRef at{create_topic(busy.host, busy.engine, busy.host), PartitionIndex(0)};
    const Incarnation first = far.incarnation();
    auto busy_for = [&](Duration time, Duration pause) {
      for (Duration passed{}; passed < time; passed += pause) {
        send(busy, at, "x");
        world_.run_for(pause);
      }
    };
    far.log.reads_fail = far.log.creates_unclear = true;
    busy_for(4s, 100ms);
    far.log.reads_fail = far.log.creates_unclear = false;
    far.log.one_by_one = true;
    far.log.read_takes = far.log.create_takes = 250ms;
    busy_for(15s, 1s);
    EXPECT_EQ(far.incarnation(), first) << paid;
    EXPECT_TRUE(far->ready());
    for (SteeredBroker* broker : {&busy, &far})
      run(node(broker->host), (*broker)->stop(soon(broker->host)));
  }
}

TEST_F(MembershipTest, an_outage_that_begins_after_a_lost_create_is_noticed) {
  SteeredBroker& a = steered(quick_options("a"));
  const api::PartitionRef at = topic(a);
  SteeredBroker& b = steered(quick_options("b"));
  a.log.read_takes = 20s;
  world_.run_for(20ms);
  ASSERT_TRUE(writes(b, at));
  send(a, at, "x");
  world_.run_for(6s);
  EXPECT_NE(a->commit_trouble(), "");
}

TEST_F(MembershipTest, brokers_whose_machine_slept_do_not_expire_each_other) {
  SteeredBroker& a = steered(quick_options("a"));
  SteeredBroker& b = steered(quick_options("b"));
  world_.run_for(5s);
  const auto before = std::pair(a.incarnation(), b.incarnation());
  node("a").pause();
  node("b").pause();
  world_.run_for(1h);
  node("a").resume();
  world_.run_for(1s);
  node("b").resume();
  world_.run_for(15s);
  EXPECT_EQ(std::pair(a.incarnation(), b.incarnation()), before);
}

TEST_F(MembershipTest, a_dead_broker_goes_though_every_create_is_slow) {
  SteeredBroker& a = steered(quick_options("a"));
  steered(quick_options("b"));
  world_.run_for(5s);
  a.log.create_takes = 3s;
  node("b").kill();
  world_.run_for(70s);
  EXPECT_EQ(a->catalog().brokers().size(), 1u);
}

TEST_F(MembershipTest, a_broker_vouches_while_it_waits_to_judge_others) {
  Options patient = quick_options("c");
  patient.session_timeout = 1h;
  steered(patient);
  node("c").pause();  // It only keeps the broker from being alone.
  SteeredBroker& a = steered(quick_options("a"));
  steered(quick_options("b"));
  world_.run_for(5s);
  node("b").kill();
  world_.run_for(2s);
  a.log.reads_fail = true;
  auto last_sign = [&] { return a->follower().state().broker(a.incarnation())->info.last_sign; };
  for (int i = 0; i < 8; ++i) {
    const Position before = last_sign();
    world_.run_for(4s);
    EXPECT_GT(last_sign(), before);
  }
}

TEST_F(MembershipTest,
       a_broker_that_wakes_yields_to_its_replacement_unless_they_share_an_identity) {
  steered(quick_options("a"));
  for (bool shared : {false, true}) {
    auto broker = [&](const std::string& host) -> SteeredBroker& {
      Options options = quick_options(host + (shared ? "-shared" : ""));
      options.node_id = NodeId(shared ? 8 : 7);
      options.shared_identity = shared;
      return steered(options);
    };
    SteeredBroker& old = broker("old");
    node(old.host).pause();
    world_.run_for(30s);
    SteeredBroker& replacement = broker("new");
    node(old.host).resume();
    world_.run_for(10s);
    EXPECT_TRUE(replacement->ready()) << replacement->halt_reason();
    EXPECT_EQ(old->ready(), shared);
  }
}

TEST_F(MembershipTest, a_start_that_timed_out_goes_on_with_the_same_registration) {
  SteeredBroker& a = steered(quick_options("a"));
  SteeredBroker& b = make(quick_options("b"));
  b.log.hold = true;
  EXPECT_FALSE(get(node("b"), b->start(soon("b"))).has_value());
  const Incarnation first = b.incarnation();
  b.log.hold = false;
  EXPECT_TRUE(get(node("b"), b->start(soon("b"))).has_value());
  EXPECT_EQ(b.incarnation(), first);
  EXPECT_TRUE(writes(b, topic(a)));
}

}  // namespace
}  // namespace weir::engine
