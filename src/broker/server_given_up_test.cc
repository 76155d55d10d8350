// When a request that is under way counts as given up by its client.
#include <gtest/gtest.h>

#include "broker/testing/echo_table.h"
#include "broker/testing/rig.h"

namespace weir::broker {
namespace {

using testing::echo_request;
using testing::kAppend;
using testing::kRead;

/// Logs what the flag says when the request ends.
rt::Task<Reply> asking_echo(Broker& broker, RequestContext& context, SharedBytes body) {
  Reply reply = co_await testing::echo(broker, context, std::move(body));
  co_await rt::resume_on(broker.loop());
  broker.log().debug(*context.given_up ? "given_up" : "awaited", {});
  co_await rt::resume_on(*context.connection.lane);
  co_return reply;
}

rt::Task<Reply> throttled_echo(Broker& broker, RequestContext& context, SharedBytes body) {
  context.throttle = 20s;
  return testing::echo(broker, context, std::move(body));
}

const HandlerTable& table() {
  static constexpr HandlerRow kRows[] = {{kAppend, Order::appends, asking_echo},
                                         {kRead, Order::reads, throttled_echo}};
  static constexpr HandlerTable kTable{kRows, testing::refuse_versions};
  return kTable;
}

class GivenUp : public ::testing::Test {
 protected:
  void start_append(std::int32_t takes_ms) {
    client.send(echo_request(kAppend, takes_ms, 1));
    rig.world.run_for(100ms);
  }
  /// The connection is left unread for 20 seconds.
  void throttle() {
    client.send(echo_request(kRead, 0, 2));
    rig.world.run_for(100ms);
    client.send(echo_request(kRead, 0, 3));
  }
  std::size_t given_up() {
    rig.world.run_for(15s);
    return rig.log.count("given_up");
  }

  testing::Rig rig{table(), {.lanes = 1}};
  testing::RawClient client = rig.connect();
};

TEST_F(GivenUp, as_soon_as_the_client_closes) {
  start_append(200);
  client.close();
  EXPECT_EQ(given_up(), 1u);
}

TEST_F(GivenUp, not_while_the_client_waits_even_through_a_drain) {
  start_append(10'000);
  rig.drain(60s);
  EXPECT_EQ(rig.log.count("awaited"), 1u);
}

TEST_F(GivenUp, not_if_it_ends_soon_while_the_connection_is_left_unread) {
  start_append(4'000);
  throttle();
  EXPECT_EQ(given_up(), 0u);
  EXPECT_EQ(rig.log.count("awaited"), 1u);
}

TEST_F(GivenUp, if_it_takes_long_while_the_connection_is_left_unread_but_later_ones_are_not) {
  start_append(10'000);
  throttle();
  start_append(0);
  EXPECT_EQ(given_up(), 1u);
  rig.world.run_for(60s);
  EXPECT_EQ(rig.log.count("awaited"), 1u);
}

TEST_F(GivenUp, if_it_takes_long_in_a_drain_after_reading_has_stopped) {
  start_append(10'000);
  client.send("\xff\xff\xff\xff");
  rig.drain(60s);
  EXPECT_EQ(given_up(), 1u);
}

}  // namespace
}  // namespace weir::broker
