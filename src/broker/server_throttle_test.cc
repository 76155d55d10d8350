// How a connection keeps the throttle time of a request (KIP-219).
#include <gtest/gtest.h>

#include "broker/testing/echo_table.h"
#include "broker/testing/rig.h"

namespace weir::broker {
namespace {

using testing::echo_request;
using testing::kAppend;
using testing::kRead;
using testing::Rig;

constexpr Duration kThrottle = 100s;

rt::Task<Reply> throttled_echo(Broker& broker, RequestContext& context, SharedBytes body) {
  context.throttle = kThrottle;
  return testing::echo(broker, context, std::move(body));
}

/// Appends are throttled, and reads are not.
const HandlerTable& table() {
  static constexpr HandlerRow kRows[] = {{kAppend, Order::appends, throttled_echo},
                                         {kRead, Order::reads, testing::echo}};
  static constexpr HandlerTable kTable{kRows, testing::refuse_versions};
  return kTable;
}

class Throttle : public ::testing::Test {
 protected:
  Throttle() {
    client.send(echo_request(kAppend, 0, 1));
    EXPECT_TRUE(client.next_frame(1s));
  }

  Rig rig{table(), {.given = {{"connections.max.idle.ms", "10000"}}}};
  testing::RawClient client = rig.connect();
};

TEST_F(Throttle, the_next_request_is_read_when_the_time_is_over) {
  client.send(echo_request(kRead, 0, 2, 100'000));
  EXPECT_FALSE(client.next_frame(kThrottle - 1s));
  EXPECT_EQ(rig.memory.in.pool().used(), 0u);
  EXPECT_TRUE(client.next_frame(2s));
}

TEST_F(Throttle, idle_time_counts_from_its_end) {
  EXPECT_FALSE(client.closes(kThrottle + 8s));
  EXPECT_TRUE(client.closes(4s));
}

TEST_F(Throttle, a_drain_does_not_wait_for_it) {
  client.send(echo_request(kRead, 0, 2));
  EXPECT_FALSE(client.next_frame(1s));
  const MonoTime began = rig.world.now();
  rig.drain(60s);
  EXPECT_LT(rig.world.now() - began, 1s);
}

}  // namespace
}  // namespace weir::broker
