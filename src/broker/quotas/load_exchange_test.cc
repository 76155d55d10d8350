// Two brokers under `quota.scope=cluster`, with clients that wait as long as they are told to.
#include "broker/quotas/load_exchange.h"

#include <gtest/gtest.h>

#include <array>
#include <deque>

#include "broker/memory_budget.h"
#include "broker/quotas/limits.h"
#include "broker/testing/fake_engine.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::broker {
namespace {

using enum auth::QuotaKind;

constexpr double kQuota = 1000;
constexpr double kGreedy = 10 * kQuota;
constexpr Duration kStep = 10ms;

class TwoBrokers : public ::testing::Test {
 protected:
  struct Member {
    explicit Member(const BrokerParts& parts) : quotas(parts), exchange(parts, quotas) {}
    Quotas quotas;
    LoadExchange exchange;
    MonoTime client_is_due{};
  };
  using Rates = std::array<double, 2>;

  TwoBrokers() {
    engine_.state.add_broker(2, std::nullopt);
    for (const auth::QuotaKind kind : {producer_byte_rate, controller_mutation_rate}) {
      const auth::QuotaId id{{.client_id = {auth::EntityPart::Form::by_default, ""}}, kind};
      engine_.security_state.write({api::SecurityKind::quota, key_of(id), "1000"});
    }
    const BrokerParts parts{engine_, node_.workers(), node_.random(), memory_, metrics_,
                            log_,    given_};
    for (const api::BrokerInfo& broker : engine_.state.brokers())
      members_.emplace_back(parts).exchange.start([self = broker.incarnation] { return self; });
  }
  ~TwoBrokers() override {
    for (Member& member : members_) member.exchange.stop();
    world_.run_for(1s);
  }

  /// A client offers these bytes per second to each broker. Returns the rates that it achieves.
  Rates offer(Rates offered, Duration time) {
    Rates sent{};
    for (const MonoTime end = world_.now() + time; world_.now() < end; world_.run_for(kStep))
      for (std::size_t i = 0; i < 2; ++i) {
        if (offered[i] == 0 || world_.now() < members_[i].client_is_due) continue;
        const double bytes = offered[i] * in_seconds(kStep);
        members_[i].client_is_due =
            world_.now() + members_[i].quotas.charge(use(producer_byte_rate, bytes));
        sent[i] += bytes / in_seconds(time);
      }
    return sent;
  }
  QuotaUse use(auth::QuotaKind kind, double amount, std::string_view client_id = "app") {
    return {kind, {.client_id = client_id}, amount, node_.loop().now()};
  }
  std::uint64_t writes() { return metrics_.counter("weir_quota_load_writes_total", "").value(); }
  std::size_t records() { return engine_.security_state.records(api::SecurityKind::load).size(); }

  rt::sim::SimWorld world_{1};
  rt::sim::SimNode& node_ = world_.start_node({.host = "broker"});
  testing::FakeEngine engine_{node_.loop()};
  MemoryBudget memory_{std::size_t{512} << 20, node_.loop()};
  Metrics metrics_;
  NullLogger log_;
  config::StaticValues given_{{"quota.scope", "cluster"}};
  std::deque<Member> members_;
};

TEST_F(TwoBrokers, split_a_quota_that_both_need_and_then_write_no_more) {
  offer({kGreedy, kGreedy}, 60s);
  const std::uint64_t before = writes();
  const Rates rates = offer({kGreedy, kGreedy}, 600s);
  EXPECT_NEAR(rates[0], 500, 50);
  EXPECT_NEAR(rates[1], 500, 50);
  EXPECT_EQ(writes(), before);
}

TEST_F(TwoBrokers, hold_a_client_to_its_quota_whose_requests_are_as_large_as_a_window) {
  const Rates rates = offer({1100 * kQuota, 1100 * kQuota}, 1200s);
  EXPECT_NEAR(rates[0] + rates[1], kQuota, 100);
}

TEST_F(TwoBrokers, give_the_whole_quota_to_the_one_that_has_the_load) {
  EXPECT_NEAR(offer({0, kGreedy}, 600s)[1], kQuota, 100);
  EXPECT_EQ(writes(), 1u);
}

TEST_F(TwoBrokers, leave_a_modest_load_alone_and_give_the_rest_to_the_other) {
  for (const double modest : {20.0, 200.0, 400.0}) {
    offer({kGreedy, modest}, 90s);
    const std::uint64_t before = writes();
    const Rates rates = offer({kGreedy, modest}, 600s);
    EXPECT_NEAR(rates[1], modest, 1);
    EXPECT_NEAR(rates[0] + rates[1], kQuota, 120) << modest;
    EXPECT_EQ(writes(), before) << modest;
  }
}

TEST_F(TwoBrokers, write_nothing_about_light_use) {
  EXPECT_NEAR(offer({300, 300}, 60s)[0], 300, 1);
  EXPECT_EQ(writes(), 0u);
}

TEST_F(TwoBrokers, give_a_client_that_moves_no_second_burst) {
  EXPECT_GT(offer({kGreedy, 0}, 4s)[0] * 4, 10 * kQuota);
  EXPECT_LT(offer({0, kGreedy}, 4s)[1] * 4, 2 * kQuota);
  offer({0, kGreedy}, 30s);
  EXPECT_NEAR(offer({0, kGreedy}, 600s)[1], kQuota, 100);
}

TEST_F(TwoBrokers, hold_a_client_that_keeps_moving_to_its_quota) {
  for (const Duration stay : {1s, 3s, 6s, 15s}) {
    double sum = 0;
    for (int i = 0; i < 20; ++i) sum += offer({kGreedy, 0}, stay)[0] + offer({0, kGreedy}, stay)[1];
    EXPECT_LT(sum / 40, 1.25 * kQuota) << stay / 1s;
    EXPECT_GT(sum / 40, 0.5 * kQuota) << stay / 1s;
  }
}

TEST_F(TwoBrokers, refuse_mutations_while_the_other_has_a_debt) {
  EXPECT_EQ(members_[0].quotas.try_charge(use(controller_mutation_rate, 200 * kQuota)), 0ms);
  world_.run_for(60s);
  EXPECT_GT(members_[1].quotas.try_charge(use(controller_mutation_rate, 1)), 0ms);
  world_.run_for(400s);
  EXPECT_EQ(members_[1].quotas.try_charge(use(controller_mutation_rate, 1)), 0ms);
}

TEST_F(TwoBrokers, withdraw_their_reports_when_the_load_ends) {
  offer({kGreedy, kGreedy}, 30s);
  EXPECT_EQ(records(), 2u);
  world_.run_for(30s);
  EXPECT_EQ(records(), 0u);
}

TEST_F(TwoBrokers, count_the_load_of_a_dead_one_for_a_window_and_then_remove_it) {
  offer({kGreedy, 0}, 4s);
  members_[0].exchange.stop();
  engine_.state.remove_broker(NodeId(1));
  EXPECT_LT(offer({0, kGreedy}, 4s)[1] * 4, 3 * kQuota);
  EXPECT_NEAR(offer({0, kGreedy}, 600s)[1], kQuota, 100);
  EXPECT_EQ(records(), 0u);
}

TEST_F(TwoBrokers, each_have_the_whole_quota_once_the_scope_is_the_broker) {
  offer({kGreedy, kGreedy}, 30s);
  engine_.state.change_broker_config(NodeId(-1), "quota.scope", "broker");
  const Rates rates = offer({kGreedy, kGreedy}, 600s);
  EXPECT_NEAR(rates[0] + rates[1], 2 * kQuota, 200);
  EXPECT_EQ(records(), 0u);
}

TEST_F(TwoBrokers, keep_to_even_parts_while_nothing_can_be_written) {
  engine_.security_state.outcome = {.failure = Error{ErrorCode::timed_out, "away"}};
  const Rates rates = offer({kGreedy, kGreedy}, 600s);
  EXPECT_NEAR(rates[0] + rates[1], kQuota, 150);
  EXPECT_LE(writes(), 2 * (600s / kReportWaitMax));
}

TEST_F(TwoBrokers, bound_their_reports_however_many_ids_are_throttled) {
  for (int i = 0; i < 5000; ++i)
    members_[0].quotas.charge(use(producer_byte_rate, kGreedy, std::to_string(i)));
  world_.run_for(8s);
  EXPECT_GT(records(), 500u);
  EXPECT_LT(records(), 1500u);
  EXPECT_EQ(writes(), 1u);
}

}  // namespace
}  // namespace weir::broker
