#include "peers/link_mesh.h"

#include <gmock/gmock.h>

#include "peers/link_mesh_for_test.h"

namespace weir::peers {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr std::size_t kMiB = std::size_t{1} << 20;

class LinkMeshTest : public MeshFixture {
 protected:
  TestBroker& b_ = add("b");
  TestBroker& a_ = add("a");
};

// --- messages ---

TEST_F(LinkMeshTest, answers_a_call_and_names_its_sender) {
  EXPECT_EQ(call(a_, b_), "hi");
  EXPECT_EQ(b_.last_caller, a_.id);
  EXPECT_EQ(a_.sent("offer"), kHeaderBytes + 2);
  EXPECT_EQ(b_.links.pool().used() + a_.links.pool().used(), 0u);
}

TEST_F(LinkMeshTest, counts_bytes_to_another_zone_apart) {
  a_.known[b_.id].other_zone = true;
  call(a_, b_);
  EXPECT_EQ(a_.sent("offer"), 0u);
  EXPECT_EQ(a_.sent("offer", "true"), kHeaderBytes + 2);
}

TEST_F(LinkMeshTest, passes_on_a_refusal_and_keeps_the_link) {
  EXPECT_EQ(call(a_, b_, "no"), "no, thanks");
  EXPECT_THAT(end(begin(a_, b_, text("hi"), Kind::pack)), HasSubstr("serves no messages"));
  EXPECT_EQ(call(a_, b_), "hi");
}

TEST_F(LinkMeshTest, begins_handlers_in_order_and_ends_them_in_any) {
  const Outcome& first = begin(a_, b_, text("park"), Kind::region);
  on(a_, [&] { a_.mesh().tell(b_.id, Kind::entry, text("told")); });
  EXPECT_EQ(call(a_, b_), "hi");
  EXPECT_THAT(b_.heard, ElementsAre("park", "told", "hi"));
  b_.parked = false;
  EXPECT_EQ(end(first), "park");
}

TEST_F(LinkMeshTest, ignores_an_answer_that_comes_after_the_deadline) {
  EXPECT_EQ(end(begin(a_, b_, text("park"), Kind::offer, 1s)), "timed_out");
  b_.parked = false;
  world_.run_for(1s);
  EXPECT_EQ(call(a_, b_), "hi");
}

// --- limits ---

TEST_F(LinkMeshTest, takes_the_largest_message_and_no_larger_one) {
  EXPECT_EQ(end(begin(a_, b_, filler(kMessageBytesMax))).size(), kMessageBytesMax);
  EXPECT_EQ(end(begin(a_, b_, filler(kMessageBytesMax + 1))), "unavailable");
}

TEST_F(LinkMeshTest, one_kind_at_its_limit_shuts_out_no_other) {
  for (std::size_t i = 0; i < kCallsPerKindMax; ++i) begin(a_, b_, text("park"), Kind::region);
  EXPECT_EQ(end(begin(a_, b_, text("hi"), Kind::region)), "unavailable");
  EXPECT_EQ(call(a_, b_), "hi");
  b_.parked = false;
  world_.run_for(1s);
  EXPECT_EQ(end(begin(a_, b_, text("hi"), Kind::region)), "hi");
}

TEST_F(LinkMeshTest, a_small_answer_overtakes_bulk_answers) {
  world_.fabric().set_link("b", "a", {.bytes_per_second = 10'000'000});
  const Outcome* last = nullptr;
  for (int i = 0; i < 10; ++i) last = &begin(a_, b_, filler(kMiB), Kind::region);
  EXPECT_EQ(call(a_, b_), "hi");
  EXPECT_TRUE(last->empty());
}

TEST_F(LinkMeshTest, drops_tells_while_too_many_wait) {
  on(a_, [&] {
    for (int i = 0; i < 9; ++i) a_.mesh().tell(b_.id, Kind::entry, filler(kMiB));
  });
  world_.run_for(1s);
  EXPECT_EQ(b_.heard.size(), kTellsWaitingBytesMax / kMiB);
}

TEST_F(LinkMeshTest, a_full_pool_fails_large_calls_only) {
  b_.links.pool().reserve_above_limit(64 * kMiB);
  EXPECT_EQ(end(begin(a_, b_, filler(kMiB))), "unavailable");
  EXPECT_EQ(call(a_, b_), "hi");
  b_.links.pool().release(64 * kMiB);
  a_.links.pool().reserve_above_limit(64 * kMiB);
  EXPECT_EQ(end(begin(a_, b_, filler(kMiB))), "unavailable");
  EXPECT_EQ(call(a_, b_), "hi");
}

// --- silence ---

TEST_F(LinkMeshTest, a_call_may_be_parked_for_long) {
  const Outcome& parked = begin(a_, b_, text("park"));
  world_.run_for(30s);
  b_.parked = false;
  EXPECT_EQ(end(parked), "park");
}

TEST_F(LinkMeshTest, a_large_frame_on_a_slow_link_is_no_silence) {
  world_.fabric().set_link("a", "b", {.bytes_per_second = 1'000'000});
  world_.fabric().set_link("b", "a", {.bytes_per_second = 1'000'000});
  EXPECT_EQ(end(begin(a_, b_, filler(4 * kMiB))).size(), 4 * kMiB);
}

TEST_F(LinkMeshTest, a_stall_of_the_caller_is_no_silence_whenever_it_comes) {
  for (Duration at = 0ms; at < 400ms; at += at < 3ms ? 200us : 37ms) {
    TestBroker& caller = add("c" + std::to_string(at.count()));
    b_.known = cluster_;
    b_.parked = true;
    const Outcome& parked = begin(caller, b_, text("park"));
    world_.run_for(at);
    caller.node.pause();
    world_.run_for(3s);
    caller.node.resume();
    world_.run_for(2s);
    b_.parked = false;
    EXPECT_EQ(end(parked), "park") << at.count();
  }
}

class LossTest : public LinkMeshTest,
                 public ::testing::WithParamInterface<void (*)(rt::sim::SimWorld&)> {};

TEST_P(LossTest, fails_a_parked_call_soon_and_later_ones_at_once) {
  const Outcome& parked = begin(a_, b_, text("park"));
  world_.run_for(1s);
  GetParam()(world_);
  world_.run_for((kSilentTicksMax + 1) * kTick + 10ms);
  EXPECT_EQ(parked, "unavailable");
  EXPECT_FALSE(a_.mesh().reachable(b_.id));
  const Outcome& later = begin(a_, b_, text("hi"));
  world_.run_for(0s);
  EXPECT_EQ(later, "unavailable");
}

INSTANTIATE_TEST_SUITE_P(, LossTest,
                         ::testing::Values(
                             +[](rt::sim::SimWorld& world) { world.node("b")->kill(); },
                             +[](rt::sim::SimWorld& world) { world.node("b")->vanish(); },
                             +[](rt::sim::SimWorld& world) { world.node("b")->pause(); },
                             +[](rt::sim::SimWorld& world) { world.fabric().block("a", "b"); },
                             +[](rt::sim::SimWorld& world) { world.fabric().block("b", "a"); }));

TEST_F(LinkMeshTest, a_tell_notices_silence_too) {
  call(a_, b_);
  b_.node.vanish();
  on(a_, [&] { a_.mesh().tell(b_.id, Kind::entry, text("told")); });
  world_.run_for(500ms);
  EXPECT_FALSE(a_.mesh().reachable(b_.id));
}

TEST_F(LinkMeshTest, an_idle_link_sends_nothing_and_ends_without_blame) {
  call(a_, b_);
  world_.run_for(kIdleMax - 5s);
  EXPECT_EQ(a_.links_of("out"), 1);
  EXPECT_EQ(a_.sent("alive") + b_.sent("alive"), 0u);
  world_.run_for(10s);
  EXPECT_EQ(a_.links_of("out") + b_.links_of("in"), 0);
  EXPECT_EQ(call(a_, b_), "hi");
}

// --- coming back ---

TEST_F(LinkMeshTest, tries_again_in_the_background_after_growing_pauses) {
  world_.fabric().partition("a", "b");
  EXPECT_EQ(call(a_, b_), "unavailable");
  EXPECT_THAT(a_.warnings, ElementsAre());
  world_.run_for(7s);
  EXPECT_THAT(a_.warnings, ElementsAre(HasSubstr("peer_unreachable")));
  world_.fabric().heal_all();
  world_.run_for(8s);
  EXPECT_FALSE(a_.mesh().reachable(b_.id));
  world_.run_for(2s);
  EXPECT_TRUE(a_.mesh().reachable(b_.id));
  EXPECT_EQ(call(a_, b_), "hi");
}

TEST_F(LinkMeshTest, a_link_from_the_broker_ends_the_pause) {
  call(a_, b_);
  world_.fabric().reset_connections("a", "b");
  world_.run_for(100ms);
  EXPECT_FALSE(a_.mesh().reachable(b_.id));
  EXPECT_EQ(call(b_, a_), "hi");
  EXPECT_EQ(call(a_, b_), "hi");
}

// --- the directory ---

TEST_F(LinkMeshTest, a_broker_that_left_the_directory_is_neither_called_nor_served) {
  call(a_, b_);
  const Outcome& parked = begin(b_, a_, text("park"));
  world_.run_for(100ms);
  b_.known.erase(a_.id);
  EXPECT_EQ(call(a_, b_, "late"), "unavailable");
  EXPECT_THAT(b_.heard, ElementsAre("hi"));
  EXPECT_EQ(end(parked), "unavailable");
  world_.run_for(1s);
  EXPECT_EQ(b_.links_of("out") + b_.links_of("in"), 0);
}

TEST_F(LinkMeshTest, a_broker_that_registers_anew_calls_at_once_under_its_new_name) {
  call(a_, b_);
  cluster_.erase(a_.id);
  b_.known = cluster_;
  EXPECT_EQ(call(a_, b_), "unavailable");
  a_.id = world_.random().id128<Incarnation>();
  cluster_[a_.id] = a_.links.address();
  a_.known = cluster_;
  EXPECT_TRUE(a_.mesh().reachable(b_.id));
  EXPECT_EQ(call(a_, b_), "hi");
  EXPECT_EQ(b_.last_caller, a_.id);
  EXPECT_EQ(call(b_, a_), "hi");
}

TEST_F(LinkMeshTest, admits_a_broker_that_registered_during_a_refresh) {
  const Outcome& first = begin(a_, b_, text("hi"));
  world_.run_for(10ms);
  ASSERT_EQ(b_.refreshes, 1);
  EXPECT_EQ(call(add("c"), b_), "hi");
  EXPECT_EQ(first, "hi");
}

// --- stopping ---

TEST_F(LinkMeshTest, stop_cancels_calls_and_still_sends_what_was_told) {
  const Outcome& parked = begin(a_, b_, text("park"));
  on(a_, [&] { a_.mesh().tell(b_.id, Kind::entry, text("last")); });
  shut_down(a_);
  EXPECT_EQ(parked, "cancelled");
  world_.run_for(100ms);
  EXPECT_THAT(b_.heard, ElementsAre("park", "last"));
  b_.parked = false;
  shut_down(b_);
}

TEST_F(LinkMeshTest, stop_still_sends_the_answers_that_come_soon) {
  const Outcome& parked = begin(a_, b_, text("park"));
  world_.run_for(100ms);
  b_.parked = false;
  shut_down(b_);
  EXPECT_EQ(end(parked), "park");
  world_.run_for(100ms);
  shut_down(a_);
}

}  // namespace
}  // namespace weir::peers
