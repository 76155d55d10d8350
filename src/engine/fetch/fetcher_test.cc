// Many fetches that wait for one partition.
#include <gtest/gtest.h>

#include <algorithm>
#include <ctime>

#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

class FetcherTest : public testing::SteeredCluster {
 protected:
  using Fetched = std::optional<std::vector<api::FetchedPartition>>;

  Fetched& park(std::size_t items, Duration wait) {
    const api::FetchOptions options{.bytes_max = 1u << 20, .deadline = a_->loop().now() + wait};
    begin(a_,
          a_->fetch(std::vector<api::FetchItem>(items, {at_, Offset(0), 1'000}), options, nullptr),
          fetched_.emplace_back());
    return fetched_.back();
  }
  /// The least of three runs, so that the load of the machine does not matter.
  std::clock_t processor_time_of_two_fetches(std::size_t items) {
    std::vector<std::clock_t> times;
    for (int run = 0; run < 3; ++run) {
      const std::clock_t begun = std::clock();  // LINT(clock): real cost is what is measured
      park(items, 1ms);
      park(items, 2ms);
      world_.run_for(3ms);
      times.push_back(std::clock() - begun);  // LINT(clock): real cost is what is measured
    }
    return std::ranges::min(times);
  }

  testing::SteeredBroker& a_ = steered(testing::quick_options("a"));
  api::PartitionRef at_ = topic(a_);
  std::deque<Fetched> fetched_;
};

TEST_F(FetcherTest, those_that_still_wait_are_woken_whichever_have_left) {
  for (int i = 0; i < 12; ++i) park(2, i % 3 == 0 ? 60s : 1s * (i % 3));
  world_.run_for(3s);
  ASSERT_EQ(a_->parked_fetches(), 4u);
  ASSERT_TRUE(writes(a_, at_));
  world_.run_for(1s);
  for (std::size_t i = 0; i < fetched_.size(); ++i) {
    ASSERT_TRUE(fetched_[i].has_value()) << i;
    EXPECT_EQ(fetched_[i]->back().records.empty(), i % 3 != 0) << i;
  }
}

TEST_F(FetcherTest, leaving_costs_no_more_for_each_item_where_many_wait) {
  EXPECT_LT(processor_time_of_two_fetches(10'000), 20 * 5 * processor_time_of_two_fetches(500));
}

}  // namespace
}  // namespace weir::engine
