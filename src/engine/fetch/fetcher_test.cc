// Many fetches that wait for one partition, and fetches that need many loads.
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
  /// Has one record written to each partition, all in one flush.
  void write_to_all(const std::vector<api::FetchItem>& partitions) {
    std::vector<api::ProduceItem> items;
    for (const api::FetchItem& each : partitions)
      items.push_back(testing::batch_of(each.at, {"x"}));
    get(node("a"), a_->produce(std::move(items), soon("a")));
  }
  std::vector<api::FetchItem> make_partitions(std::int32_t count) {
    const TopicId id = create_topic("a", a_.engine, "wide", count);
    std::vector<api::FetchItem> items;
    for (std::int32_t p = 0; p < count; ++p)
      items.push_back({{id, PartitionIndex(p)}, Offset(0), 1u << 20});
    return items;
  }
  /// Returns a broker with an empty cache and a slow way to the log.
  testing::SteeredBroker& reader_whose_reads_take(Duration time) {
    Options options = testing::quick_options("b");
    options.poll_quiet = 100ms;
    testing::SteeredBroker& b = steered(options);
    b.log.read_takes = time;
    return b;
  }
  Fetched& begin_fetch(testing::SteeredBroker& broker, std::vector<api::FetchItem> items) {
    const api::FetchOptions options{.bytes_max = 1u << 26, .deadline = broker->loop().now()};
    begin(broker, broker->fetch(std::move(items), options, nullptr), fetched_.emplace_back());
    return fetched_.back();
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

TEST_F(FetcherTest, a_backlog_of_small_spans_comes_in_prompt_answers) {
  std::vector<api::FetchItem> items = make_partitions(30);
  for (int flush = 0; flush < 50; ++flush) write_to_all(items);
  testing::SteeredBroker& b = reader_whose_reads_take(30ms);
  for (int fetches = 0; fetches < 10; ++fetches) {
    const Fetched& got = begin_fetch(b, items);
    ASSERT_TRUE(world_.run_while([&] { return !got; }, 2s));
    for (std::size_t p = 0; p < items.size(); ++p)
      items[p].offset.value += std::ssize(testing::values_of((*got)[p].records));
  }
  for (const api::FetchItem& item : items) EXPECT_EQ(item.offset, Offset(50));
}

TEST_F(FetcherTest, an_answer_does_not_chase_what_another_broker_commits_meanwhile) {
  const std::vector<api::FetchItem> items = make_partitions(100);
  write_to_all(items);
  testing::SteeredBroker& b = reader_whose_reads_take(200ms);
  world_.run_for(1s);
  std::vector<const Fetched*> answers;
  for (int flush = 0; flush < 10; ++flush) {
    write_to_all(items);
    answers.push_back(&begin_fetch(b, items));
    world_.run_for(250ms);
  }
  world_.run_for(1s);
  for (const Fetched* answer : answers) EXPECT_TRUE(answer->has_value());
}

}  // namespace
}  // namespace weir::engine
