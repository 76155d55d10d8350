// Brokers with a peer address: what they register, and how they notice each other's death.
#include <gtest/gtest.h>

#include "engine/members/own_endpoints.h"
#include "engine/testing/cluster_fixture.h"
#include "rt/sim/fabric.h"
#include "state/limits.h"

namespace weir::engine {
namespace {

using testing::EngineNode;
using testing::linked;
using testing::quick_options;

class LinkedMembersTest : public testing::ClusterFixture {
 protected:
  /// Nothing listens at the address for clients, which is one of TLS.
  EngineNode& start_watched(const std::string& host) {
    rt::sim::SimNode& node = world_.start_node({.host = host});
    auto& peers = node.make<PeerWatch>(node.loop(), node.network());
    Options options = linked(quick_options(host));
    options.endpoints.front().protocol = "ssl";
    options.session_timeout = 60s;
    auto& engine = node.make<EngineNode>(node, testing::SharedStores{store_, log_}, options,
                                         64u << 20, &peers);
    EXPECT_TRUE(get(node, engine->start(soon(host))));
    return engine;
  }
  EngineNode& start_pair() {
    EngineNode& a = start_watched("a");
    start_watched("b");
    EXPECT_TRUE(world_.run_while([&] { return a->catalog().brokers().size() < 2; }, 30s));
    world_.run_for(3s);
    return a;
  }
  bool both_stay(EngineNode& a, Duration time) {
    return !world_.run_while([&] { return a->catalog().brokers().size() == 2; }, time);
  }
  /// The endpoint has no mesh behind it, so it stays as it is given.
  ClusterEngine& start_with_peer_address(const std::string& host, Options options) {
    rt::sim::SimNode& node = world_.start_node({.host = host});
    options.endpoints.push_back(api::peer_endpoint({"balancer", 9094}, host));
    const ClusterEngine::Parts parts{.loop = node.loop(),
                                     .random = node.random(),
                                     .store = store_,
                                     .log = log_,
                                     .cache_pool = node.make<MemoryPool>("cache", 1u << 20),
                                     .logger = node.make<NullLogger>(),
                                     .metrics = node.make<Metrics>()};
    ClusterEngine& engine = node.make<ClusterEngine>(parts, std::move(options));
    EXPECT_TRUE(get(node, engine.start(soon(host))));
    return engine;
  }
  static bool has_peer_address(ClusterEngine& engine) {
    const state::State& state = engine.follower().state();
    return api::peer_endpoint_of(state.broker(engine.proposer().incarnation())->info) != nullptr;
  }
};

TEST_F(LinkedMembersTest, a_killed_broker_goes_within_seconds) {
  EngineNode& a = start_pair();
  node("b").kill();
  EXPECT_FALSE(both_stay(a, 5s));
}

TEST_F(LinkedMembersTest, watching_opens_no_further_connections) {
  EngineNode& a = start_pair();
  const Counter& hellos =
      a.metrics().counter("weir_peer_sent_bytes_total", "", R"(kind="hello",other_zone="false")");
  const std::uint64_t before = hellos.value();
  EXPECT_GT(before, 0u);
  EXPECT_TRUE(both_stay(a, 25min));
  EXPECT_EQ(hellos.value(), before);
}

TEST_F(LinkedMembersTest, broken_links_expire_nobody) {
  EngineNode& a = start_pair();
  world_.fabric().reset_connections("a", "b");
  EXPECT_TRUE(both_stay(a, 1min));
  world_.fabric().partition("a", "b");
  world_.fabric().reset_connections("a", "b");
  EXPECT_TRUE(both_stay(a, 2min));
}

TEST_F(LinkedMembersTest, a_peer_address_that_another_broker_has_is_left_out) {
  EXPECT_TRUE(has_peer_address(start_with_peer_address("a", quick_options("a"))));
  ClusterEngine& b = start_with_peer_address("b", quick_options("b"));
  EXPECT_FALSE(has_peer_address(b));
  EXPECT_EQ(b.catalog().brokers().size(), 2u);
}

TEST_F(LinkedMembersTest, a_restarted_broker_keeps_its_peer_address) {
  start_with_peer_address("a", quick_options("a"));
  node("a").kill();
  EXPECT_TRUE(has_peer_address(start_with_peer_address("a", quick_options("a"))));
}

TEST_F(LinkedMembersTest, a_broker_with_the_most_listeners_starts_without_a_peer_address) {
  Options options = quick_options("a");
  options.endpoints.resize(state::kEndpointsPerBrokerMax, options.endpoints.front());
  EXPECT_FALSE(has_peer_address(start_with_peer_address("a", options)));
}

TEST(OwnEndpoints, an_equal_peer_address_halts_no_broker) {
  Options options = quick_options("a");
  options.endpoints.push_back(api::peer_endpoint({"balancer", 9094}, "a"));
  api::BrokerInfo other;
  other.endpoints = {quick_options("b").endpoints.front(), options.endpoints.back()};
  EXPECT_FALSE(takes_our_place(other, options));
  other.endpoints.front() = options.endpoints.front();
  EXPECT_TRUE(takes_our_place(other, options));
}

}  // namespace
}  // namespace weir::engine
