#include "gateway/records/limits.h"
#include "gateway/records/records_for_test.h"

namespace weir::gateway::test {
namespace {

using api::Refusal;
using nats::sim::Fate;
using Log = std::vector<Seen>;

INSTANTIATE_TEST_SUITE_P(Servers, RecordsTest,
                         testing::Values(nats::sim::kOldServer, nats::sim::kNewServer));

TEST_P(RecordsTest, an_append_carries_all_that_waited_and_is_served_from_memory) {
  Gateway& a = start();
  EXPECT_EQ(a.produce({.records = 2, .timestamp_ms = 0}).base_offset, Offset(0));
  std::vector<api::ProduceOutcome> outcomes(3);
  for (int i = 0; i < 3; ++i) a.begin({.timestamp_ms = i + 1}, outcomes[i]);
  nats.world.run_for(1s);
  EXPECT_EQ(outcomes[2].base_offset, Offset(4));
  EXPECT_EQ(model.stream(kStream)->last, 3u);
  EXPECT_EQ(a.read_all(), (Log{{0, 0}, {2, 1}, {3, 2}, {4, 3}}));
  EXPECT_EQ(a.count("reads"), 0u);
  EXPECT_EQ(nats.server.count("_kafka.tail.kafka-t-0"), 3u);
}

TEST_P(RecordsTest, a_stranger_between_two_appends_does_not_change_their_order) {
  Gateway& a = start();
  a.produce({.timestamp_ms = 0});
  store({.base = 1, .timestamp_ms = 1});
  std::vector<api::ProduceOutcome> outcomes(3);
  for (int i = 0; i < 3; ++i) a.begin({.timestamp_ms = i + 2}, outcomes[i]);
  nats.world.run_for(1s);
  store({.base = 5, .timestamp_ms = 5});
  a.run(a.records.produce({item_of({.timestamp_ms = 6}), item_of({.timestamp_ms = 7})}, a.soon()));
  EXPECT_EQ(outcomes[0].base_offset, Offset(2));
  EXPECT_EQ(start().read_all(),
            (Log{{0, 0}, {1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}, {6, 6}, {7, 7}}));
}

TEST_P(RecordsTest, whatever_becomes_of_an_answer_the_batch_is_stored_once) {
  Gateway& a = start();
  Log expected;
  for (const Fate fate : {Fate{Fate::Kind::lose_answer}, Fate{Fate::Kind::lose_request},
                          Fate{Fate::Kind::no_responders}, Fate{Fate::Kind::disconnect_before},
                          Fate{Fate::Kind::disconnect_after}, Fate{.request_delay = 4s}}) {
    fate_of_appends({fate});
    const auto n = static_cast<std::int64_t>(expected.size());
    EXPECT_EQ(a.produce({.timestamp_ms = n}).base_offset, Offset(n));
    expected.push_back({n, n});
  }
  nats.world.run_for(5s);
  EXPECT_EQ(start().read_all(), expected);
}

TEST_P(RecordsTest, an_append_that_was_given_up_lands_before_the_next_or_never) {
  Gateway& a = start();
  fate_of_appends({{.request_delay = 5s}, {.request_delay = 6s}});
  const Made first{.producer = 1'000, .sequence = 0, .timestamp_ms = 1};
  EXPECT_EQ(a.produce(first, 1s).failure->code, ErrorCode::timed_out);
  nats.world.run_for(5s);
  EXPECT_EQ(a.produce(first).base_offset, Offset(0));
  nats.world.run_for(10s);
  fate_of_appends({{.request_delay = 8s}});
  EXPECT_FALSE(a.produce({.timestamp_ms = 2}, 1s).ok());
  EXPECT_EQ(a.produce({.timestamp_ms = 3}).base_offset, Offset(1));
  nats.world.run_for(10s);
  EXPECT_EQ(start().read_all(), (Log{{0, 1}, {1, 3}}));
}

TEST_P(RecordsTest, producers_are_judged_alike_by_a_gateway_that_comes_after_a_kill) {
  Gateway& a = start();
  for (int i = 0; i < 12; ++i)
    a.produce({.records = 2, .producer = 1'000, .sequence = 2 * i, .epoch = 1});
  a.node.kill();
  Gateway& b = start();
  const auto send = [&](std::int64_t producer, std::int32_t sequence, std::int16_t epoch = 1) {
    return b.produce({.records = 2, .producer = producer, .sequence = sequence, .epoch = epoch});
  };
  EXPECT_EQ(send(1'000, 20).base_offset, Offset(20));
  EXPECT_TRUE(send(1'000, 0).ok());
  EXPECT_EQ(send(1'000, 26).refusal, Refusal::out_of_order_sequence);
  EXPECT_EQ(send(1'000, 24, 0).refusal, Refusal::invalid_producer_epoch);
  EXPECT_EQ(send(1'001, 2).refusal, Refusal::unknown_producer);
  EXPECT_EQ(b.info().end, Offset(24));
  EXPECT_EQ(b.records.producers(kAt).at(0).last_sequence, 23);
  // All producers of old gateways have the id 1.
  EXPECT_EQ(send(1, 0).base_offset, Offset(24));
  EXPECT_EQ(send(1, 0).base_offset, Offset(26));
}

TEST_P(RecordsTest, a_batch_waits_for_its_predecessor_at_another_gateway) {
  Gateway &a = start(), &b = start();
  api::ProduceOutcome second;
  b.begin({.producer = 1'000, .sequence = 1}, second);
  nats.world.run_for(500ms);
  EXPECT_EQ(a.produce({.producer = 1'000, .sequence = 0}).base_offset, Offset(0));
  nats.world.run_for(100ms);
  EXPECT_EQ(second.base_offset, Offset(1));
}

TEST_P(RecordsTest, what_cannot_be_stored_is_refused_at_once) {
  Gateway& a = start();
  const api::ProduceOutcome large = a.produce({.value_bytes = 1 << 20}, 1s);
  EXPECT_EQ(large.failure->code, ErrorCode::too_large);
  EXPECT_NE(large.failure->message.find("1048000"), std::string::npos);
  EXPECT_TRUE(a.produce({.value_bytes = 1'047'900}).ok());
  model.set_full(true);
  EXPECT_EQ(a.produce({}, 1s).failure->code, ErrorCode::out_of_space);
  EXPECT_NE(a.records.space_trouble(), "");
  model.set_full(false);
  EXPECT_TRUE(a.produce({}).ok());
  EXPECT_EQ(a.records.space_trouble(), "");
  model.delete_stream(kStream);
  EXPECT_EQ(a.produce({}, 1s).refusal, Refusal::unknown_partition);
  EXPECT_EQ(a.fetch(0).refusal, Refusal::unknown_partition);
  EXPECT_GT(a.directory.missing, 0);
}

TEST_P(RecordsTest, appends_go_on_after_a_minute_without_a_leader) {
  Gateway& a = start();
  a.produce({});
  model.lose_leader("", 1min);
  EXPECT_EQ(a.produce({}, 20s).failure->code, ErrorCode::timed_out);
  EXPECT_NE(a.records.write_trouble(), "");
  EXPECT_FALSE(a.fetch(0).records.empty());
  EXPECT_EQ(a.produce({}, 1min).base_offset, Offset(1));
  EXPECT_EQ(a.records.write_trouble(), "");
}

TEST_P(RecordsTest, old_streams_are_served_across_holes_foreign_messages_and_huge_numbers) {
  constexpr std::int64_t kBase = 8'800'000'000'000'000'000;
  make_stream({}, 8'800'000'000'000'000'000u);
  Log expected;
  for (std::int64_t i = 0; i < 300; ++i) {
    if (i % 7 == 0) store(SharedBytes::copy_of(as_bytes("foreign")));
    if (i % 50 == 49) model.skip_to(kStream, model.stream(kStream)->last + 1'000'000'007);
    const nats::Sequence at = store({.base = kBase + 2 * i, .records = 2, .timestamp_ms = i});
    if (i % 11 == 5)
      model.delete_message(kStream, at);
    else
      expected.push_back({kBase + 2 * i, i});
  }
  for (int i = 0; i < 100; ++i) store(SharedBytes::copy_of(as_bytes("foreign")));
  Gateway& a = start(0);
  EXPECT_EQ(a.read_all(), expected);
  for (std::size_t i = 0; i < expected.size(); i += 29)
    EXPECT_EQ(a.read_all(expected[i].offset + 1).at(0), expected[i]);
  EXPECT_EQ(a.fetch(0).refusal, Refusal::offset_out_of_range);
  EXPECT_EQ(a.fetch(kBase + 601).refusal, Refusal::offset_out_of_range);
  EXPECT_EQ(a.produce({}).base_offset, Offset(kBase + 600));
}

TEST_P(RecordsTest, small_messages_come_256_to_a_round_trip_and_a_search_takes_few) {
  const Log expected = store_many(0, 2'560);
  Gateway& a = start();
  a.info();
  std::uint64_t before = a.count("reads");
  EXPECT_EQ(a.read_all(), expected);
  EXPECT_LE(a.count("reads") - before, 10u);
  EXPECT_TRUE(model.stream(kStream)->config.allow_direct);
  Gateway& b = start();
  b.info();
  before = b.count("reads");
  EXPECT_FALSE(b.fetch(1'777, 1).records.empty());
  EXPECT_LE(b.count("reads") - before, 3u);
}

TEST_P(RecordsTest, direct_gets_that_get_no_answer_delay_one_fetch_only) {
  store_many(0, 3);
  Gateway& a = start(0);
  a.info();
  nats.server.set_hook([](const nats::sim::Request& request) {
    return request.message.subject.contains(".DIRECT.") ? Fate{Fate::Kind::lose_request} : Fate{};
  });
  EXPECT_EQ(a.read_all().size(), 3u);
  const MonoTime limit = a.soon(1s);
  EXPECT_EQ(a.read_all().size(), 3u);
  EXPECT_LT(a.soon(0s), limit);
}

TEST_P(RecordsTest, a_parked_fetch_is_woken_with_and_without_an_announcement) {
  model.set_replica_lag(1h);
  make_stream({.replicas = 3, .allow_direct = true});
  Gateway &a = start(), &b = start();
  api::FetchedPartition got;
  b.node.spawn(Gateway::keep(b.fetching(0, 30s), got));
  nats.world.run_for(100ms);
  EXPECT_EQ(b.records.parked_fetches(), 1u);
  a.produce({});
  nats.world.run_for(50ms);
  EXPECT_EQ(got.info.end, Offset(1));
  b.node.spawn(Gateway::keep(b.fetching(1, 30s), got));
  nats.world.run_for(100ms);
  store({.base = 1});
  nats.world.run_for(2s);
  EXPECT_EQ(got.info.end, Offset(2));
  b.node.spawn(Gateway::keep(b.fetching(2, 30s), got));
  nats.world.run_for(100ms);
  b.records.forget(kAt.topic);
  nats.world.run_for(1ms);
  EXPECT_EQ(got.refusal, Refusal::unknown_topic);
}

TEST_P(RecordsTest, a_leader_that_is_cut_off_causes_no_refusal) {
  make_stream({.replicas = 3});
  Gateway &a = start(), &b = start();
  a.produce({});
  model.cut_off_leader(kStream, 10s);
  a.produce({.producer = 1'000, .sequence = 0});
  EXPECT_EQ(b.produce({.producer = 1'000, .sequence = 1}).refusal, Refusal::none);
  EXPECT_EQ(b.produce({.producer = 1'001, .sequence = 1}).refusal, Refusal::none);
  EXPECT_EQ(b.delete_before(2).refusal, Refusal::none);
  EXPECT_EQ(b.fetch(2).refusal, Refusal::none);
  EXPECT_EQ(b.fetch(9).refusal, Refusal::none);
  EXPECT_EQ(a.info().end, Offset(2));
  nats.world.run_for(kCutOffLeaderMax);
  EXPECT_EQ(b.fetch(2).refusal, Refusal::none);
  EXPECT_EQ(b.fetch(9).refusal, Refusal::offset_out_of_range);
  EXPECT_EQ(b.produce({.producer = 1'000, .sequence = 1}).base_offset, Offset(2));
  EXPECT_EQ(b.produce({.producer = 1'001, .sequence = 1}).refusal, Refusal::unknown_producer);
}

TEST_P(RecordsTest, the_next_gateway_pays_the_copies_that_a_dead_one_owed) {
  Gateway& a = start();
  a.produce({.records = 400, .timestamp_ms = 999});
  a.node.kill();
  // The old gateway had read the empty stream, and goes on from its own messages.
  Log expected{{0, 999}};
  for (const Seen& seen : store_many(0, 500, 3'000))
    expected.push_back({400 + seen.offset, seen.timestamp_ms});
  Gateway& b = start();
  EXPECT_EQ(b.read_all(), expected);
  EXPECT_EQ(b.count("copied_messages"), 500u);
  b.run(b.records.stop(b.soon()));
  Gateway& c = start();
  EXPECT_EQ(c.read_all(450), Log(expected.begin() + 51, expected.end()));
  EXPECT_EQ(c.read_all(300), expected);
  EXPECT_EQ(c.count("copied_messages"), 0u);
}

TEST_P(RecordsTest, overlaps_from_before_weir_are_neither_served_nor_copied) {
  store({.base = 0, .records = 3, .timestamp_ms = 1});
  store({.base = 0, .timestamp_ms = 2});
  Gateway& a = start();
  EXPECT_EQ(a.produce({.timestamp_ms = 3}).base_offset, Offset(3));
  EXPECT_EQ(a.read_all(), (Log{{0, 1}, {3, 3}}));
}

TEST_P(RecordsTest, an_emptied_stream_goes_on_from_its_note_or_else_far_ahead) {
  make_stream({.max_age = 10s});
  Gateway& a = start();
  a.produce({.records = 5});
  nats.world.run_for(4s);
  a.node.kill();
  nats.world.run_for(10s);
  Gateway& b = start();
  EXPECT_EQ(b.fetch(0).refusal, Refusal::offset_out_of_range);
  EXPECT_EQ(b.info().start, Offset(5));
  EXPECT_EQ(b.produce({}).base_offset, Offset(5));
  b.node.kill();
  nats.world.run_for(11s);
  Gateway& c = start();
  EXPECT_EQ(c.produce({}).base_offset, Offset(5 + kOffsetJump));
  EXPECT_EQ(c.info().start, Offset(5 + kOffsetJump));
}

TEST_P(RecordsTest, a_consumer_whom_retention_overtakes_is_told_so) {
  make_stream({.max_messages = 400});
  store_many(0, 400);
  Gateway& a = start(0);
  EXPECT_FALSE(a.fetch(10, 1).records.empty());
  store_many(400, 100);
  EXPECT_EQ(a.fetch(11).refusal, Refusal::offset_out_of_range);
  EXPECT_EQ(a.info().start, Offset(100));
}

TEST_P(RecordsTest, offsets_are_not_given_again_after_a_rollback_but_in_a_new_stream) {
  Gateway& a = start();
  for (int i = 0; i < 3; ++i) a.produce({.timestamp_ms = i});
  model.roll_back(kStream, 1);
  EXPECT_EQ(a.produce({.timestamp_ms = 3}).base_offset, Offset(3));
  EXPECT_EQ(a.read_all(), (Log{{0, 0}, {3, 3}}));
  nats.world.run_for(1min);
  make_stream({});
  const Log expected = store_many(0, 3);
  EXPECT_EQ(start().read_all(), expected);
  EXPECT_EQ(a.read_all(), expected);
}

TEST_P(RecordsTest, deleted_records_stay_deleted_in_a_stream_that_is_restored) {
  for (int i = 0; i < 200; ++i) store({.base = 2 * i, .records = 2});
  Gateway &a = start(), &b = start();
  EXPECT_FALSE(b.fetch(0).records.empty());
  EXPECT_EQ(a.delete_before(401).refusal, Refusal::offset_out_of_range);
  EXPECT_EQ(a.delete_before(301).log_start, Offset(301));
  EXPECT_EQ(model.stream(kStream)->state().first, 151u);
  nats.world.run_for(50ms);
  EXPECT_EQ(b.fetch(300).refusal, Refusal::offset_out_of_range);
  EXPECT_EQ(a.delete_before(5).log_start, Offset(301));
  EXPECT_EQ(b.delete_before(-1).log_start, Offset(400));
  EXPECT_EQ(model.stream(kStream)->messages.size(), 1u);
  a.produce({.records = 4});
  EXPECT_EQ(a.delete_before(402).log_start, Offset(402));
  // A restored stream has the same messages and another time of creation.
  const nats::StoredMessage last = model.stream(kStream)->messages.rbegin()->second;
  make_stream({}, last.sequence);
  ASSERT_TRUE(model.append({kSubject, headers_of(parse_message(last)), last.body}).has_value());
  EXPECT_EQ(start().info().start, Offset(402));
}

TEST_P(RecordsTest, a_deletion_that_a_racing_note_overwrote_is_noted_again) {
  Gateway& a = start();
  a.produce({.records = 4});
  const nats::StoredMessage note = model.stream("weir-partitions")->messages.rbegin()->second;
  EXPECT_EQ(a.delete_before(2).log_start, Offset(2));
  ASSERT_TRUE(model.append({.subject = note.subject, .body = note.body}).has_value());
  nats.world.run_for(1s);
  EXPECT_EQ(start().info().start, Offset(2));
}

TEST_P(RecordsTest, records_are_found_by_time_even_if_dated_ahead) {
  Gateway& a = start();
  const std::int64_t began = a.node.wall_now().value;
  EXPECT_EQ(a.find(0).offset, Offset(-1));
  a.produce({.timestamp_ms = began + 15'000});
  for (int i = 1; i <= 8; ++i) {
    nats.world.run_for(10s);
    a.produce({.timestamp_ms = began + i * 10'000, .value_bytes = 400'000});
  }
  a.produce({.timestamp_ms = began});
  EXPECT_EQ(a.find(0).offset, Offset(0));
  EXPECT_EQ(a.find(began + 14'000).offset, Offset(0));
  EXPECT_EQ(a.find(began + 65'000).offset, Offset(7));
  EXPECT_EQ(a.find(began + 80'001).offset, Offset(-1));
  EXPECT_EQ(a.find(api::kQueryMaxTimestamp).offset, Offset(8));
  a.delete_before(9);
  EXPECT_EQ(a.find(api::kQueryMaxTimestamp).timestamp_ms, began);
}

TEST_P(RecordsTest, answers_that_slow_consumers_hold_bound_what_is_loaded) {
  store_many(0, 40, 100'000);
  Gateway& a = start(1u << 20);
  std::vector<api::FetchedPartition> held;
  for (int i = 0; i < 40; ++i) held.push_back(a.fetch(i, 1));
  EXPECT_TRUE(held.back().ok() && held.back().records.empty());
  EXPECT_LE(a.pool.used(), 2u << 20);
  held.clear();
  EXPECT_EQ(a.read_all().size(), 40u);
  EXPECT_LE(a.pool.used(), 1u << 20);
}

TEST_P(RecordsTest, many_parked_partitions_are_compared_at_a_limited_rate_and_closed_when_idle) {
  Gateway& a = start();
  a.directory.info.partitions = 500;
  std::vector<api::FetchItem> items;
  for (int i = 1; i < 500; ++i) {
    const std::string name = "kafka-t-" + std::to_string(i);
    ASSERT_TRUE(model.create({.name = name, .subjects = {name + ".data"}}).has_value());
    items.push_back({{kAt.topic, PartitionIndex(i)}, Offset(0), 1'000});
  }
  a.run(a.records.fetch(items, {.bytes_max = 1'000, .deadline = a.soon(0s)}, nullptr));
  nats.server.reset_counts();
  a.run(a.records.fetch(items, {.bytes_max = 1'000, .deadline = a.soon(4s)}, nullptr));
  EXPECT_GE(nats.server.count(), 499u);
  EXPECT_LE(nats.server.count(), 850u);
  EXPECT_TRUE(a.run(a.records.produce({item_of({}, items[7].at)}, a.soon())).front().ok());
  nats.world.run_for(11min);
  EXPECT_EQ(std::get<std::uint64_t>(a.records.status().at(1).value), 0u);
}

}  // namespace
}  // namespace weir::gateway::test
