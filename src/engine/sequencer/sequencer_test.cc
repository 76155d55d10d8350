// Brokers with links share one writer of entries, and do without it when it fails.
#include <gtest/gtest.h>

#include "engine/sequencer/messages.h"
#include "engine/testing/linked_cluster.h"
#include "rt/sim/fabric.h"
#include "state/commands/vouch.h"

namespace weir::engine {
namespace {

using testing::SteeredBroker;
using testing::values_of;

class SequencerTest : public testing::LinkedCluster {
 protected:
  void start_three(FeatureLevel level = FeatureLevel(2)) {
    for (const char* host : {"a", "b", "c"}) {
      Options options = paid_options(host, host);
      options.feature_level = level;
      brokers_.push_back(&linked(options));
    }
    at_ = topic(a());
    world_.run_for(5s);
  }
  SteeredBroker& a() { return *brokers_[0]; }
  SteeredBroker& b() { return *brokers_[1]; }
  SteeredBroker& c() { return *brokers_[2]; }
  static std::uint64_t entries_of(SteeredBroker& broker) {
    return count(broker, "weir_log_entries_written_total");
  }
  /// Writes one record at `b` and one at `c`, and returns how long that took.
  Duration both_write() {
    const MonoTime begun = b()->loop().now();
    Answer& one = send(b(), at_, "b");
    Answer& two = send(c(), at_, "c");
    world_.run_while([&] { return !one || !two; }, 20s);
    EXPECT_TRUE(acknowledged(one) && acknowledged(two));
    return b()->loop().now() - begun;
  }
  /// Expects that `b` writes the entries now, and that `rounds` of both_write left no duplicates.
  void expect_b_took_over(std::size_t rounds) {
    const std::uint64_t by_c = entries_of(c());
    EXPECT_LE(both_write(), 500ms);
    EXPECT_EQ(entries_of(c()), by_c);
    EXPECT_EQ(values_of(records(c(), at_)).size(), 2 * (rounds + 1));
  }

  std::vector<SteeredBroker*> brokers_;
  api::PartitionRef at_;
};

TEST_F(SequencerTest, the_first_broker_writes_the_records_of_all_in_one_entry_per_beat) {
  start_three();
  const std::uint64_t before = entries_of(a());
  const std::uint64_t by_others = entries_of(b()) + entries_of(c());
  for (int i = 0; i < 100; ++i) {
    for (SteeredBroker* broker : brokers_) send(*broker, at_, broker->host);
    world_.run_for(57ms);
  }
  world_.run_for(1s);
  EXPECT_LE(entries_of(a()) - before, 24u) << "5.7 s have 20 beats";
  EXPECT_EQ(entries_of(b()) + entries_of(c()), by_others);
  EXPECT_EQ(values_of(records(b(), at_)).size(), 300u);
}

TEST_F(SequencerTest, at_level_1_each_writes_for_itself_until_the_level_is_raised) {
  start_three(FeatureLevel(1));
  both_write();
  EXPECT_EQ(count(a(), "weir_offers_taken_total"), 0u);
  EXPECT_GT(count(a(), "weir_log_entries_pushed_total"), 0u);
  ASSERT_TRUE(get(node("c"), c()->raise_feature_level(FeatureLevel(2), soon("c"))).ok());
  both_write();
  EXPECT_GE(count(a(), "weir_offers_taken_total"), 2u);
  EXPECT_EQ(values_of(records(a(), at_)).size(), 4u);
}

TEST_F(SequencerTest, commits_go_on_within_a_second_of_a_kill) {
  start_three();
  both_write();
  node("a").kill();
  EXPECT_LE(both_write(), 1s);
  expect_b_took_over(2);
}

TEST_F(SequencerTest, commits_go_on_within_a_second_of_a_silence) {
  start_three();
  both_write();
  for (const char* other : {"b", "c"}) world_.fabric().partition("a", other);
  EXPECT_LE(both_write(), 1s);
  expect_b_took_over(2);
}

TEST_F(SequencerTest, a_sequencer_whose_create_hangs_hands_the_role_on_and_commits_there) {
  start_three();
  a().log.hold = true;
  EXPECT_LE(both_write(), 1s);
  expect_b_took_over(1);
  EXPECT_TRUE(writes(a(), at_));
  a().log.hold = false;
  world_.run_for(1s);
  EXPECT_EQ(values_of(records(a(), at_)).size(), 5u);
}

TEST_F(SequencerTest, a_sequencer_that_stops_hands_the_role_on) {
  start_three();
  run(node("a"), a()->stop(soon("a")));
  EXPECT_EQ(c()->catalog().brokers().size(), 2u);
  expect_b_took_over(0);
}

TEST_F(SequencerTest, a_new_sequencer_does_not_take_the_last_one_for_a_rival) {
  start_three();
  both_write();
  node("a").kill();
  for (int i = 0; i < 5; ++i) EXPECT_LE(both_write(), kSharedBeatMax + 50ms) << i;
}

TEST_F(SequencerTest, the_sequencer_pushes_the_entries_of_a_broker_without_links) {
  start_three();
  SteeredBroker& unlinked = steered(paid_options("d", "d"));
  world_.run_for(2s);
  ASSERT_TRUE(get(node("c"), c()->barrier(soon("c"))));
  c().log.reads_fail = true;
  ASSERT_TRUE(writes(unlinked, at_));
  ASSERT_TRUE(get(node("a"), a()->barrier(soon("a"))));
  world_.run_for(10ms);
  EXPECT_EQ(c()->folded(), unlinked->folded());
}

TEST_F(SequencerTest, an_offer_that_misses_its_entry_is_in_the_next_one) {
  start_three();
  a().log.create_takes = 300ms;
  send(a(), at_, "first");
  world_.run_for(100ms);
  const Position busy = a()->follower().next();
  ASSERT_TRUE(get(node("b"), b()->new_producer_id(soon("b"))));
  EXPECT_EQ(b()->folded(), busy.next());
}

TEST_F(SequencerTest, an_offer_that_arrives_after_its_position_is_never_written) {
  start_three();
  const Position past = a()->follower().next();
  OfferMessage late{.header = b()->proposer().writer().next_header()};
  ASSERT_TRUE(writes(a(), at_));
  const CommandCounter last = *a()->follower().state().last_counter(b().incarnation());
  late.offer.group = {b().incarnation(), last.next(), {{state::command::Vouch::kType, {}}}};
  const auto answer = call(b(), a(), peers::Kind::offer, encode_offer(late));
  EXPECT_GT(decode_position(answer.value()).value(), past);
  ASSERT_TRUE(writes(a(), at_));
  EXPECT_EQ(a()->follower().state().last_counter(b().incarnation()), last);
}

TEST_F(SequencerTest, an_entry_is_pushed_only_after_it_is_in_the_log) {
  start_three();
  const Position before = b()->folded();
  a().log.create_takes = 400ms;
  send(a(), at_, "x");
  world_.run_for(390ms);
  EXPECT_EQ(b()->folded(), before);
  b().log.reads_fail = true;
  world_.run_for(30ms);
  EXPECT_EQ(b()->folded(), before.next());
}

TEST_F(SequencerTest, a_pushed_entry_of_another_history_is_ignored) {
  start_three();
  state::EntryHeader header = b()->proposer().writer().next_header();
  header.previous = Nonce{};
  const SharedBytes entry = state::encode_entry(header, {}, {}).flatten();
  EXPECT_TRUE(call(b(), c(), peers::Kind::entry, encode_push({entry})));
  EXPECT_EQ(c()->follower().next(), header.position);
  EXPECT_TRUE(writes(c(), at_));
}

TEST_F(SequencerTest, a_barrier_sees_an_entry_that_the_sequencer_has_not_heard_of) {
  start_three();
  SteeredBroker& unlinked = steered(paid_options("d", "d"));
  world_.run_for(2s);
  ASSERT_TRUE(get(node("b"), b()->barrier(soon("b"))));
  const std::uint64_t told = count(b(), "weir_log_tails_told_total");
  ASSERT_TRUE(writes(unlinked, at_, "hidden"));
  EXPECT_EQ(values_of(records(b(), at_)), std::vector<std::string>{"hidden"});
  EXPECT_GT(count(b(), "weir_log_tails_told_total"), told);
}

TEST_F(SequencerTest, two_brokers_that_ask_each_other_for_the_tail_do_not_wait_in_a_circle) {
  start_three();
  a()->will_stop();
  std::optional<Result<void>> at_a;
  std::optional<Result<void>> at_b;
  begin(a(), a()->barrier(soon("a")), at_a);
  begin(b(), b()->barrier(soon("b")), at_b);
  world_.run_for(100ms);
  EXPECT_TRUE(at_a && *at_a && at_b && *at_b);
}

TEST_F(SequencerTest, a_sequencer_that_cannot_read_delays_one_barrier_and_not_the_next) {
  start_three();
  a().log.reads_fail = true;
  ASSERT_TRUE(get(node("b"), b()->barrier(soon("b"))));
  EXPECT_TRUE(get(node("b"), b()->barrier(b()->loop().now() + 100ms)));
}

TEST_F(SequencerTest, a_broker_that_has_links_but_no_store_is_not_ready_and_is_expired) {
  start_three();
  c().log.reads_fail = c().log.creates_unclear = true;
  for (int second = 0; second < 600 && a()->catalog().brokers().size() == 3; ++second) {
    ASSERT_TRUE(writes(a(), at_));
    world_.run_for(1s);
  }
  EXPECT_FALSE(c()->ready());
  EXPECT_EQ(a()->catalog().brokers().size(), 2u);
}

TEST_F(SequencerTest, an_outage_expires_nobody_who_hands_commands_to_a_sequencer) {
  for (const char* host : {"a", "b", "c"}) {
    Options options = paid_options(host, host);
    options.feature_level = FeatureLevel(2);
    options.session_timeout = 9s;
    brokers_.push_back(&linked(options));
  }
  world_.run_for(5s);
  const LeaderEpoch before = a()->follower().state().placement_epoch();
  for (Duration hang : {5ms, 12'000ms})
    for (Duration length : {4s, 6s, 7s, 8s, 10s, 20s, 100s}) {
      for (bool down : {true, false}) {
        for (SteeredBroker* broker : brokers_) {
          broker->log.creates_unclear = broker->log.reads_fail = down;
          broker->log.create_takes = broker->log.read_takes = down ? std::min(hang, length) : 5ms;
        }
        world_.run_for(down ? length : 73s);
      }
      ASSERT_EQ(a()->follower().state().placement_epoch(), before) << length / 1s << " s";
    }
  EXPECT_GT(count(a(), "weir_offers_taken_total"), 0u);
}

TEST_F(SequencerTest, a_broker_sends_no_more_than_twice_its_share_inline_whatever_the_beat_says) {
  start_three();
  ASSERT_TRUE(writes(b(), at_, testing::noise(600'000)));
  EXPECT_EQ(b().store.uploads, 0);
  world_.run_for(30s);
  ASSERT_TRUE(writes(b(), at_, testing::noise(800'000)));
  EXPECT_EQ(b().store.uploads, 1);
}

rt::Task<Result<BytesChain>> refuse(Incarnation, SharedBytes) {
  co_return fail(ErrorCode::unavailable, "nothing arrives");
}

TEST_F(SequencerTest, a_first_broker_that_the_others_cannot_call_still_commits) {
  start_three();
  using enum peers::Kind;
  for (const peers::Kind kind : {offer, beat, entry, tail}) a().engine.mesh()->serve(kind, refuse);
  auto others_write_for = [&](Duration time) {
    for (Duration passed{}; passed < time; passed += 50ms) {
      send(b(), at_, "b");
      world_.run_for(50ms);
    }
  };
  others_write_for(10s);
  for (int i = 0; i < 5; ++i) {
    Answer& answer = send(a(), at_, "a");
    others_write_for(2s);
    EXPECT_TRUE(acknowledged(answer)) << i;
  }
}

TEST_F(SequencerTest, an_entry_that_is_pushed_early_is_folded_when_the_gap_is_filled) {
  start_three();
  c().log.read_takes = 1s;
  state::EntryHeader first = b()->proposer().writer().next_header();
  first.nonce = node("b").random().id128<Nonce>();
  state::EntryHeader second = first;
  second.position = first.position.next();
  second.previous = first.nonce;
  for (const state::EntryHeader& header : {second, first}) {
    node("b").spawn([](peers::Mesh* mesh, Incarnation to, SharedBytes head) -> rt::Task<void> {
      mesh->tell(to, peers::Kind::entry, encode_push({std::move(head)}));
      co_return;
    }(b().engine.mesh(), c().incarnation(), state::encode_entry(header, {}, {}).flatten()));
  }
  world_.run_for(100ms);
  EXPECT_EQ(c()->folded(), second.position);
}

TEST_F(SequencerTest, nonsense_from_a_peer_is_refused) {
  start_three();
  using enum peers::Kind;
  for (const peers::Kind kind : {offer, beat, entry, pack})
    EXPECT_FALSE(call(b(), a(), kind, SharedBytes::copy_of(as_bytes("nonsense"))));
  EXPECT_LE(both_write(), 500ms);
}

}  // namespace
}  // namespace weir::engine
