#include "broker/quotas/budget.h"

#include <gtest/gtest.h>

#include "broker/quotas/budget_table.h"

namespace weir::broker {
namespace {

using enum auth::QuotaKind;

constexpr MonoTime kStart{1000s};

Budget budget_of(auth::QuotaKind kind, double quota) {
  Budget budget(kind, {}, kStart);
  budget.set_quota(quota);
  return budget;
}

TEST(Budget, lets_ten_seconds_worth_pass_and_delays_by_the_excess) {
  Budget budget = budget_of(producer_byte_rate, 1000);
  EXPECT_EQ(budget.charge(10'000), 0ms);
  EXPECT_EQ(budget.charge(2'500), 2500ms);
  budget.advance(kStart + 500ms);
  EXPECT_EQ(budget.charge(0), 2s);
}

TEST(Budget, forgets_a_sample_after_the_window) {
  Budget budget = budget_of(consumer_byte_rate, 1000);
  budget.charge(20'000);
  budget.advance(kStart + 10s);
  EXPECT_EQ(budget.charge(1000), 11s);
  budget.advance(kStart + 11s);
  EXPECT_EQ(budget.charge(10'000), 1s);
}

TEST(Budget, ignores_a_time_that_lies_back) {
  Budget budget = budget_of(producer_byte_rate, 1000);
  budget.advance(kStart - 5s);
  EXPECT_EQ(budget.charge(11'000), 1s);
}

TEST(Budget, holds_a_client_that_waits_as_told_to_its_quota) {
  for (const auto& [kind, amount] : {std::pair(producer_byte_rate, 30.0),
                                     {producer_byte_rate, 2100.0},
                                     {request_rate, 1.0},
                                     {controller_mutation_rate, 5000.0}}) {
    Budget budget = budget_of(kind, 100);
    double total = 0;
    for (MonoTime now = kStart; now < kStart + 1h; total += amount) {
      budget.advance(now);
      now += 1ms + budget.charge(amount);
    }
    EXPECT_NEAR(total / 3600, 100, 5) << to_string(kind) << " " << amount;
  }
}

TEST(Budget, bounds_the_delay_by_kind) {
  EXPECT_EQ(budget_of(request_percentage, 1).charge(1e6), 1s);
  EXPECT_EQ(budget_of(request_rate, 1e-300).charge(1), 10s);
  EXPECT_EQ(budget_of(producer_byte_rate, 1).charge(1e18), 1h);
}

TEST(Budget, does_not_count_what_it_refuses) {
  Budget budget = budget_of(consumer_byte_rate, 1000);
  EXPECT_EQ(budget.try_charge(7000), 0ms);
  EXPECT_EQ(budget.try_charge(7000), 4s);
  EXPECT_EQ(budget.portion(), 3000);
  EXPECT_EQ(budget.try_charge(3000), 0ms);
  EXPECT_EQ(budget.portion(), 1000);
}

TEST(Budget, lets_more_than_a_window_pass_when_nothing_else_is_counted) {
  Budget budget = budget_of(consumer_byte_rate, 1000);
  EXPECT_EQ(budget.try_charge(50'000), 0ms);
  EXPECT_EQ(budget.try_charge(50'000), 90s);
}

TEST(Budget, accepts_mutations_until_the_bucket_is_overdrawn) {
  Budget budget = budget_of(controller_mutation_rate, 1);
  EXPECT_EQ(budget.try_charge(8), 0ms);
  EXPECT_EQ(budget.try_charge(80), 0ms);
  EXPECT_EQ(budget.try_charge(1), 77s);
  budget.advance(kStart + 76s);
  EXPECT_EQ(budget.try_charge(1), 1s);
  budget.advance(kStart + 77s);
  EXPECT_EQ(budget.try_charge(1), 0ms);
}

auth::QuotaEntity client(std::size_t number) {
  return {.client_id = {auth::EntityPart::Form::named, std::to_string(number)}};
}

TEST(BudgetTable, stays_bounded_and_keeps_the_budgets_that_are_in_use) {
  BudgetTable table(producer_byte_rate, {});
  table.use(client(0), kStart).add(1);
  table.use(client(0), kStart).set_quota(1);
  for (std::size_t i = 1; i <= 50'000; ++i) {
    table.use(client(i), kStart).add(1);
    if (i % 1000 == 0) table.use(client(0), kStart).add(1);
  }
  EXPECT_LT(table.size(), 25'000u);
  EXPECT_GT(table.size(), 15'000u);
  EXPECT_EQ(table.use(client(0), kStart).charge(0), 41s);
}

TEST(BudgetTable, drops_idle_budgets_but_no_debt) {
  BudgetTable table(controller_mutation_rate, {});
  for (std::size_t i = 0; i < 3; ++i) {
    Budget& budget = table.use(client(i), kStart);
    budget.set_quota(1);
    budget.add(i == 2 ? 1000 : 1);
  }
  table.use(client(3), kStart + 60s);
  EXPECT_EQ(table.size(), 2u);
  EXPECT_EQ(table.use(client(2), kStart + 60s).try_charge(1), 929s);
}

}  // namespace
}  // namespace weir::broker
