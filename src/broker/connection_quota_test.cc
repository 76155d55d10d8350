#include <gtest/gtest.h>

#include <vector>

#include "broker/server_options.h"
#include "broker/testing/echo_table.h"
#include "broker/testing/rig.h"

namespace weir::broker::testing {
namespace {

class DynamicLimits : public ::testing::Test {
 protected:
  void set(std::string_view key, std::optional<std::string> value, NodeId node = NodeId(-1)) {
    rig_.engine.state.change_broker_config(node, key, std::move(value));
    rig_.world.run_for(1s);
  }
  /// How many are admitted in all, a second after `count` more have come.
  std::size_t connect(int count, const std::string& host = "client") {
    for (int i = 0; i < count; ++i) clients_.push_back(rig_.connect(host));
    rig_.world.run_for(1s);
    return rig_.server->connections();
  }

  Rig rig_{echo_table(), {.lanes = 2}};
  std::vector<RawClient> clients_;
};

TEST_F(DynamicLimits, count_without_a_restart_and_this_brokers_own_come_first) {
  EXPECT_EQ(connect(1), 1u);
  set("max.connections", "1");
  EXPECT_EQ(connect(4), 1u);
  set("max.connections", "3", rig_.engine.node_id());
  EXPECT_EQ(connect(0), 3u);
  set("max.connections", std::nullopt);
  set("max.connections", std::nullopt, rig_.engine.node_id());
  EXPECT_EQ(connect(0), 5u);
}

TEST_F(DynamicLimits, admit_only_the_excepted_addresses) {
  set("max.connections.per.ip.overrides", "friend:2");
  set("max.connections.per.ip", "0");
  EXPECT_EQ(connect(1, "stranger"), 0u);
  EXPECT_EQ(connect(3, "friend"), 2u);
}

TEST_F(DynamicLimits, slow_a_crowd_down_to_the_creation_rate_and_lose_nobody) {
  set("max.connection.creation.rate", "5");
  const std::size_t first = connect(30);
  EXPECT_LE(first, 12u);
  EXPECT_EQ(connect(0), first + 5);
  rig_.world.run_for(5s);
  EXPECT_EQ(connect(0), 30u);
}

TEST_F(DynamicLimits, that_lock_everybody_out_are_refused_and_ignored_where_stored) {
  for (const char* key : {"max.connections", "max.connections.per.ip",
                          "max.connection.creation.rate", "max.connections.per.ip.overrides"}) {
    EXPECT_FALSE(server_options({{key, "0"}})) << key;
    set(key, "0");
  }
  EXPECT_EQ(connect(3), 3u);
}

}  // namespace
}  // namespace weir::broker::testing
