#include "rt/turnstile.h"

#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::rt {
namespace {

Task<void> pass(Turnstile* gate, std::uint64_t name, Loop* loop, Duration wait,
                std::vector<std::uint64_t>* order) {
  const Turnstile::Ticket ticket(*gate);
  if (wait > 0ns) co_await sleep_for(*loop, wait);
  co_await ticket.wait_for_turn();
  order->push_back(name);
}

TEST(Turnstile, lets_through_in_the_order_of_tickets) {
  sim::SimWorld world(1);
  sim::SimNode& node = world.start_node({.host = "n"});
  auto& gate = node.make<Turnstile>(node.loop());
  std::vector<std::uint64_t> order;
  for (int i = 0; i < 10; ++i) node.spawn(pass(&gate, i, &node.loop(), (10 - i) * 1ms, &order));
  world.run_for(1s);
  EXPECT_EQ(order, (std::vector<std::uint64_t>{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}));
}

TEST(Turnstile, who_gives_up_holds_up_nobody) {
  sim::SimWorld world(1);
  sim::SimNode& node = world.start_node({.host = "n"});
  auto& gate = node.make<Turnstile>(node.loop());
  std::vector<std::uint64_t> order;
  std::optional<Turnstile::Ticket> first(gate);
  Turnstile::Ticket second(gate);
  node.spawn(pass(&gate, 2, &node.loop(), 0ns, &order));
  world.run_for(1s);
  EXPECT_TRUE(order.empty());
  second.leave();
  world.run_for(1s);
  EXPECT_TRUE(order.empty()) << "0 has not left";
  first.reset();
  world.run_for(1s);
  EXPECT_EQ(order, std::vector<std::uint64_t>{2});
}

}  // namespace
}  // namespace weir::rt
