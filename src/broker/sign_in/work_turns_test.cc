#include "broker/sign_in/work_turns.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "broker/sign_in/limits.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::broker {
namespace {

class Turns : public ::testing::Test {
 protected:
  /// Each check takes 10 ms and fails. It notes its address, or a dash if it got no turn.
  rt::Task<void> check(char address, Duration patience) {
    const bool has_turn = co_await turns.take(std::string(1, address), loop.now() + patience);
    order += has_turn ? address : '-';
    if (has_turn) {
      co_await rt::sleep_for(loop, 10ms);
      co_await turns.give_back_after_failure();
    }
    ++ended;
  }
  void run(const std::string& addresses, Duration patience = 1h) {
    for (const char address : addresses) node.spawn(check(address, patience));
    EXPECT_TRUE(world.run_while([&] { return ended < addresses.size(); }, 1h));
  }

  rt::sim::SimWorld world{1};
  rt::sim::SimNode& node = world.start_node({.host = "broker"});
  rt::Loop& loop = node.loop();
  WorkTurns turns{loop};
  std::string order;
  std::size_t ended = 0;
};

TEST_F(Turns, addresses_alternate) {
  run("aaaaabb");
  EXPECT_EQ(order, "aababaa");
}

TEST_F(Turns, failures_keep_the_workers_busy_for_a_fifth_of_the_time) {
  const MonoTime began = loop.now();
  run("abcdefghij");
  EXPECT_GE(loop.now() - began, 500ms);
}

TEST_F(Turns, one_address_cannot_fill_the_line) {
  run(std::string(kWaitingChecksPerAddressMax + 4, 'a') + "b");
  EXPECT_EQ(std::ranges::count(order, '-'), 3);
  EXPECT_TRUE(order.contains('b'));
}

TEST_F(Turns, a_waiter_gives_up_at_its_deadline) {
  run("abc", 70ms);
  EXPECT_EQ(order, "ab-");
}

}  // namespace
}  // namespace weir::broker
