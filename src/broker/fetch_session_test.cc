#include "broker/fetch_session.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "broker/limits.h"

namespace weir::broker {
namespace {

constexpr MonoTime kStart{};

FetchKey key(std::int32_t partition) { return {.name = "t", .id = {}, .partition = partition}; }
FetchAsk ask(std::int32_t partition, std::int64_t offset = 0) {
  return {.key = key(partition), .offset = offset, .bytes_max = 1000};
}
std::vector<std::int32_t> partitions(const std::vector<FetchAsk>& asks) {
  std::vector<std::int32_t> out;
  for (const FetchAsk& a : asks) out.push_back(a.key.partition);
  return out;
}
FetchNews quiet() { return {.high_watermark = 5, .last_stable = 5, .log_start = 0}; }
FetchNews records() {
  return {.has_records = true, .high_watermark = 6, .last_stable = 6, .log_start = 0};
}

FetchPlan begin(FetchSessionCache& cache, std::vector<FetchAsk> asks, MonoTime now = kStart) {
  const std::uint64_t random = 42 + cache.size() * 7 + cache.evictions();
  return cache.plan({.epoch = 0, .asks = std::move(asks)}, now, random);
}

TEST(FetchSession, epoch_zero_creates_a_session_and_answers_everything) {
  FetchSessionCache cache(10);
  FetchPlan plan = begin(cache, {ask(0), ask(1)});
  ASSERT_TRUE(plan.session);
  EXPECT_NE(plan.session->id(), 0);
  EXPECT_FALSE(plan.incremental);
  EXPECT_EQ(partitions(plan.asks), (std::vector{0, 1}));
  EXPECT_TRUE(plan.session->note(key(0), quiet(), true));
}

TEST(FetchSession, is_neither_read_nor_moved_nor_closed_by_another_principal) {
  FetchSessionCache cache(10);
  const std::int32_t id = begin(cache, {ask(0)}).session->id();
  EXPECT_EQ(cache.plan({.session_id = id, .epoch = 1, .principal = "User:eve"}, kStart, 1).error,
            KafkaError::fetch_session_id_not_found);
  cache.plan({.session_id = id, .epoch = -1, .principal = "User:eve"}, kStart, 1);
  EXPECT_TRUE(cache.plan({.session_id = id, .epoch = 1}, kStart, 1).incremental);
}

TEST(FetchSession, without_epoch_there_is_none) {
  FetchSessionCache cache(10);
  FetchPlan plan = cache.plan({.epoch = -1, .asks = {ask(0)}}, kStart, 1);
  EXPECT_EQ(plan.error, KafkaError::none);
  EXPECT_FALSE(plan.session);
  EXPECT_EQ(cache.size(), 0u);
}

TEST(FetchSession, incremental_adds_changes_and_forgets) {
  FetchSessionCache cache(10);
  std::int32_t id = begin(cache, {ask(0), ask(1)}).session->id();
  FetchPlan plan =
      cache.plan({.session_id = id, .epoch = 1, .asks = {ask(1, 7), ask(2)}, .forgotten = {key(0)}},
                 kStart, 1);
  ASSERT_TRUE(plan.session);
  EXPECT_TRUE(plan.incremental);
  EXPECT_EQ(partitions(plan.asks), (std::vector{1, 2}));
  EXPECT_EQ(plan.asks[0].offset, 7);
  EXPECT_EQ(cache.partitions(), 2u);
  // An empty incremental request means: the same again.
  plan = cache.plan({.session_id = id, .epoch = 2}, kStart, 1);
  EXPECT_EQ(partitions(plan.asks), (std::vector{1, 2}));
}

TEST(FetchSession, only_changed_partitions_are_answered) {
  FetchSessionCache cache(10);
  FetchPlan plan = begin(cache, {ask(0)});
  FetchSession& session = *plan.session;
  EXPECT_TRUE(session.note(key(0), quiet(), true));
  EXPECT_FALSE(session.note(key(0), quiet(), false));
  FetchNews moved = quiet();
  moved.high_watermark = 6;
  EXPECT_TRUE(session.note(key(0), moved, false));
  EXPECT_FALSE(session.note(key(0), moved, false));
  moved.log_start = 2;
  EXPECT_TRUE(session.note(key(0), moved, false));
  EXPECT_TRUE(session.note(key(0), {.has_error = true}, false));
  EXPECT_TRUE(session.note(key(0), {.has_error = true}, false)) << "errors are repeated";
  EXPECT_TRUE(session.note(key(0), moved, false)) << "and so is the end of one";
  EXPECT_TRUE(session.note(key(0), records(), false));
  EXPECT_FALSE(session.note(key(9), records(), false)) << "forgotten meanwhile";
}

TEST(FetchSession, partitions_that_got_records_go_last) {
  FetchSessionCache cache(10);
  FetchPlan plan = begin(cache, {ask(0), ask(1), ask(2)});
  plan.session->note(key(0), records(), true);
  plan.session->note(key(1), quiet(), true);
  EXPECT_EQ(partitions(plan.session->asks()), (std::vector{1, 2, 0}));
}

TEST(FetchSession, unknown_id_and_wrong_epoch_are_errors) {
  FetchSessionCache cache(10);
  std::int32_t id = begin(cache, {ask(0)}).session->id();
  EXPECT_EQ(cache.plan({.session_id = id + 1, .epoch = 1}, kStart, 1).error,
            KafkaError::fetch_session_id_not_found);
  EXPECT_EQ(cache.plan({.session_id = id, .epoch = 2}, kStart, 1).error,
            KafkaError::invalid_fetch_session_epoch);
  EXPECT_EQ(cache.plan({.session_id = id, .epoch = 1, .uses_topic_ids = true}, kStart, 1).error,
            KafkaError::fetch_session_topic_id_error);
  EXPECT_EQ(cache.plan({.session_id = id, .epoch = -7}, kStart, 1).error,
            KafkaError::invalid_fetch_session_epoch);
}

TEST(FetchSession, epoch_minus_one_closes_it) {
  FetchSessionCache cache(10);
  std::int32_t id = begin(cache, {ask(0)}).session->id();
  EXPECT_FALSE(cache.plan({.session_id = id, .epoch = -1, .asks = {ask(0)}}, kStart, 1).session);
  EXPECT_EQ(cache.size(), 0u);
  EXPECT_EQ(cache.partitions(), 0u);
}

TEST(FetchSession, forgetting_all_ends_it) {
  FetchSessionCache cache(10);
  std::int32_t id = begin(cache, {ask(0)}).session->id();
  FetchPlan plan = cache.plan({.session_id = id, .epoch = 1, .forgotten = {key(0)}}, kStart, 1);
  EXPECT_EQ(plan.error, KafkaError::none);
  EXPECT_FALSE(plan.session);
  EXPECT_EQ(cache.size(), 0u);
}

TEST(FetchSession, a_full_cache_evicts_who_was_unused_and_else_refuses) {
  FetchSessionCache cache(2);
  begin(cache, {ask(0)});
  begin(cache, {ask(0), ask(1), ask(2)});
  EXPECT_FALSE(begin(cache, {ask(0), ask(1)}).session) << "nobody is old enough";
  MonoTime later = kStart + kFetchSessionEvictionAge;
  EXPECT_TRUE(begin(cache, {ask(0), ask(1)}, later).session);
  EXPECT_EQ(cache.size(), 2u);
  EXPECT_EQ(cache.evictions(), 1u);
}

TEST(FetchSession, a_bigger_session_takes_the_place_of_an_old_small_one_in_use) {
  FetchSessionCache cache(1);
  std::int32_t id = begin(cache, {ask(0)}).session->id();
  MonoTime later = kStart + kFetchSessionEvictionAge;
  cache.plan({.session_id = id, .epoch = 1}, later, 1);
  EXPECT_FALSE(begin(cache, {ask(5)}, later).session) << "not bigger";
  EXPECT_TRUE(begin(cache, {ask(0), ask(1)}, later).session);
  EXPECT_EQ(cache.plan({.session_id = id, .epoch = 2}, later, 1).error,
            KafkaError::fetch_session_id_not_found);
}

TEST(FetchSession, ids_do_not_repeat) {
  FetchSessionCache cache(100);
  std::vector<std::int32_t> ids;
  for (int i = 0; i < 50; ++i)
    ids.push_back(cache.plan({.epoch = 0, .asks = {ask(0)}}, kStart, 42).session->id());
  std::ranges::sort(ids);
  EXPECT_EQ(std::ranges::adjacent_find(ids), ids.end());
}

TEST(FetchSessionBytes, sessions_keep_to_their_memory_and_unused_ones_make_room) {
  FetchSessionCache cache(1'000, 3 * FetchSession::bytes_of_partition("t"));
  const FetchSessionRequest two{.epoch = 0, .asks = {ask(0), ask(1)}};
  EXPECT_NE(cache.plan(two, kStart, 1).session, nullptr);
  EXPECT_EQ(cache.plan(two, kStart, 2).session, nullptr);
  const MonoTime later = kStart + kFetchSessionEvictionAge;
  ASSERT_NE(cache.plan(two, later, 3).session, nullptr);
  const FetchPlan grown =
      cache.plan({.session_id = 3, .epoch = 1, .asks = {ask(2), ask(3)}}, later, 4);
  EXPECT_EQ(grown.session, nullptr);
  EXPECT_EQ(grown.asks.size(), 4u);
}

}  // namespace
}  // namespace weir::broker
