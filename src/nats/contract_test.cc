// What weir expects of JetStream. It runs on the model of both versions, and on the server that
// WEIR_TEST_NATS_URL names, where WEIR_TEST_NATS_REPLICAS gives each stream that many replicas.
// WEIR_TEST_NATS_CREDS, _CA, _CERT (with its key) and _TLS_FIRST say how to sign in there.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

#include "nats/contract_for_test.h"
#include "nats/safe_purge.h"
#include "nats/text.h"

namespace weir::nats {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Kind = PublishAnswer::Kind;

TEST_P(Contract, stores_a_message_only_after_the_expected_sequence) {
  create();
  EXPECT_EQ(publish("a", {.last_sequence = 0})->sequence, 1u);
  for (const Sequence wrong : {0u, 2u}) {
    const PublishAnswer refused = publish("b", {.last_sequence = wrong}).value();
    EXPECT_EQ(refused.kind, Kind::conflict);
    EXPECT_EQ(refused.last_sequence, 1u);
  }
  EXPECT_EQ(publish("c", {.last_sequence = 1, .stream = name})->sequence, 2u);
  EXPECT_EQ(code(publish("d", {.stream = "other"})), ErrorCode::precondition);
  EXPECT_EQ(state().last, 2u);
}

TEST_P(Contract, expects_the_last_sequence_of_one_subject) {
  create();
  ASSERT_EQ(publish("a", {.last_subject_sequence = 0}, "x")->sequence, 1u);
  ASSERT_EQ(publish("b", {.last_subject_sequence = 0}, "y")->sequence, 2u);
  EXPECT_EQ(publish("c", {.last_subject_sequence = 0}, "x")->last_sequence, 1u);
  EXPECT_EQ(publish("c", {.last_subject_sequence = 2}, "x")->last_sequence, 1u);
  EXPECT_EQ(publish("c", {.last_subject_sequence = 1}, "x")->sequence, 3u);
}

TEST_P(Contract, tells_a_missing_stream_from_a_missing_message) {
  EXPECT_EQ(publish("a")->kind, Kind::no_responders);
  EXPECT_EQ(code(run(js().stream_info(name, soon()))), ErrorCode::not_found);
  EXPECT_EQ(code(get(Query::at(1))), ErrorCode::not_found);
  EXPECT_EQ(code(run(js().purge(name, {}, soon()))), ErrorCode::not_found);
  EXPECT_EQ(code(run(js().update_stream(config(), soon()))), ErrorCode::not_found);
  EXPECT_EQ(code(run(js().delete_stream(name, soon()))), ErrorCode::not_found);
  EXPECT_EQ(code(run(js().sequence_at(name, 0, soon()))), ErrorCode::not_found);
  create();
  EXPECT_EQ(sequence(Query::at(1)), 0u);
  EXPECT_EQ(sequence(Query::next(1)), 0u);
  EXPECT_EQ(sequence(Query::last(name + ".x")), 0u);
  EXPECT_EQ(state().first, 0u);
}

TEST_P(Contract, both_gets_return_subject_headers_body_and_time) {
  create();
  const std::string body("\0\r\nMSG x 1 2\r\n\xff", 15);
  const Headers headers{{"Weir-Nonce", "a: b"}};
  ASSERT_TRUE(run(js().publish({name + ".x", headers, to_bytes(body)}, {}, soon())));
  ASSERT_TRUE(publish(""));
  const UnixNanos time = state().first_time;
  EXPECT_LT(std::abs(time / 1'000'000 - js().client().loop().wall_now().value), 600'000);
  await_replicas();
  for (const ReadFrom from : {ReadFrom::leader, ReadFrom::direct}) {
    const StoredMessage message = get(Query::at(1), from).value().value();
    EXPECT_EQ(message.subject, name + ".x");
    EXPECT_EQ(message.headers, headers);
    EXPECT_EQ(as_text(message.body.view()), body);
    EXPECT_EQ(message.time, time);
    EXPECT_TRUE(get(Query::at(2), from).value().value().body.empty());
  }
}

TEST_P(Contract, a_publisher_cannot_forge_the_sequence_of_a_direct_get) {
  create();
  ASSERT_TRUE(run(js().publish({name + ".x", {{"Nats-Sequence", "77"}}}, {}, soon())));
  await_replicas();
  EXPECT_EQ(sequence(Query::at(1), ReadFrom::direct), 1u);
}

TEST_P(Contract, finds_the_next_and_the_last_message_across_holes) {
  create();
  for (const char* subject : {"x", "y", "x", "y", "x"}) ASSERT_TRUE(publish("m", {}, subject));
  EXPECT_EQ(run(js().delete_message(name, 3, soon())), true);
  EXPECT_EQ(run(js().delete_message(name, 3, soon())), false);
  await_replicas();
  for (const ReadFrom from : {ReadFrom::leader, ReadFrom::direct}) {
    const std::vector<Query> queries{
        Query::at(3),   Query::next(3),           Query::next(2, name + ".x"), Query::next(0),
        Query::next(6), Query::last(name + ".y"), Query::last(name + ".>")};
    std::vector<Sequence> found;
    for (const Found& each : run(js().get_all(name, queries, from, soon())))
      found.push_back(each.value() ? (*each)->sequence : 0);
    EXPECT_THAT(found, ElementsAre(0, 4, 5, 1, 0, 4, 5));
  }
}

TEST_P(Contract, direct_get_works_once_an_update_allows_it) {
  StreamConfig wanted = config();
  wanted.allow_direct = false;
  wanted = create(wanted).config;
  ASSERT_TRUE(publish("a"));
  EXPECT_EQ(code(run(js().get(name, Query::at(1), ReadFrom::direct, soon(300ms)))),
            js().has_batches() ? ErrorCode::unavailable : ErrorCode::timed_out);
  wanted.allow_direct = true;
  ASSERT_TRUE(run(js().update_stream(wanted, soon())));
  await_replicas();
  // A replicated stream of 2.9 begins to answer only with its next leader.
  if (!js().has_batches() && wanted.replicas > 1)
    EXPECT_EQ(code(run(js().get(name, Query::at(1), ReadFrom::direct, soon(1s)))),
              ErrorCode::timed_out);
  else
    EXPECT_EQ(sequence(Query::at(1), ReadFrom::direct), 1u);
}

TEST_P(Contract, a_batch_stops_at_its_count_its_bytes_or_the_end) {
  create();
  for (int i = 0; i < 6; ++i) ASSERT_TRUE(publish(std::string(1000, 'm')));
  ASSERT_TRUE(run(js().delete_message(name, 3, soon())));
  await_replicas();
  if (!js().has_batches()) {
    EXPECT_EQ(code(run(js().get_batch(name, {}, soon()))), ErrorCode::unsupported);
    return;
  }
  const auto batch = [&](BatchQuery query) {
    std::vector<Sequence> found;
    const auto messages = run(js().get_batch(name, query, soon()));
    for (const auto& message : messages.value()) found.push_back(message.sequence);
    return found;
  };
  EXPECT_THAT(batch({.from = 2}), ElementsAre(2, 4, 5, 6));
  EXPECT_THAT(batch({.from = 3, .messages_max = 2}), ElementsAre(4, 5));
  EXPECT_THAT(batch({.messages_max = 1}), ElementsAre(1));
  EXPECT_THAT(batch({.bytes_max = 1500}), ElementsAre(1, 2));
  EXPECT_THAT(batch({.bytes_max = 1}), ElementsAre(1));
  EXPECT_THAT(batch({.from = 7}), ElementsAre());
}

TEST_P(Contract, purges_below_a_sequence_by_filter_or_all_but_some) {
  create();
  for (const char* subject : {"x", "y", "x", "y", "x", "x"}) ASSERT_TRUE(publish("m", {}, subject));
  EXPECT_EQ(run(js().purge(name, {.below = 1}, soon())), 0u);
  if (!check_purges_safely(js().client(), config())) {
    EXPECT_EQ(code(run(js().purge(name, {.below = 2}, soon()))), ErrorCode::configuration);
    EXPECT_EQ(state().first, 1u);
    return;
  }
  EXPECT_EQ(run(js().purge(name, {.below = 2}, soon())), 1u);
  EXPECT_EQ(run(js().purge(name, {.below = 2}, soon())), 0u);
  EXPECT_EQ(state().first, 2u);
  EXPECT_EQ(run(js().purge(name, {.filter = name + ".y"}, soon())), 2u);
  EXPECT_EQ(state().first, 3u);
  EXPECT_EQ(run(js().purge(name, {.keep = 1}, soon())), 2u);
  EXPECT_EQ(run(js().purge(name, {}, soon())), 1u);
  EXPECT_EQ(state().first, 7u);
  EXPECT_EQ(publish("m", {.last_sequence = 0})->last_sequence, 6u);
  EXPECT_EQ(publish("m", {.last_sequence = 6})->sequence, 7u);
}

TEST_P(Contract, sequences_near_the_top_of_63_bits_keep_every_digit) {
  constexpr Sequence kFar = 8'800'000'000'000'000'123;
  // The files of 2.15 cannot return a message above 2^62, so this stream is in memory.
  const bool old = !js().has_batches();
  StreamConfig wanted = config();
  wanted.storage = Storage::memory;
  wanted.replicas = old ? 1 : wanted.replicas;
  wanted.other_fields = old ? "" : R"({"first_seq":8800000000000000123})";
  create(wanted);
  // 2.9 has no first sequence. It jumps to where it is purged, and its conditions do not notice.
  if (old) ASSERT_TRUE(run(js().purge(name, {.below = kFar}, soon())));
  if (!old && model()) model()->skip_to(name, kFar);
  const Sequence last = old ? 1 : kFar;
  EXPECT_EQ(publish("a").value().sequence, kFar);
  EXPECT_EQ(publish("b", {.last_sequence = last - 1}).value().last_sequence, last);
  EXPECT_EQ(publish("b", {.last_sequence = last}).value().sequence, kFar + 1);
  EXPECT_EQ(state().first, kFar);
  await_replicas();
  EXPECT_EQ(sequence(Query::next(1)), kFar);
  EXPECT_EQ(sequence(Query::at(kFar + 1), ReadFrom::direct), kFar + 1);
}

TEST_P(Contract, creating_twice_is_fine_unless_something_differs) {
  const StreamInfo first = create();
  EXPECT_EQ(create().config.subjects, first.config.subjects);
  StreamConfig other = config();
  other.max_messages = 5;
  EXPECT_EQ(code(run(js().create_stream(other, soon()))), ErrorCode::already_exists);
  other.name += "-2";
  other.subjects = {name + ".x"};
  EXPECT_EQ(code(run(js().create_stream(other, soon()))), ErrorCode::already_exists);
  ASSERT_TRUE(run(js().delete_stream(name, soon())));
  EXPECT_GT(create().created, first.created);
}

TEST_P(Contract, an_update_keeps_unknown_fields_and_shrinks_the_duplicate_window) {
  StreamConfig wanted = config();
  wanted.other_fields = R"({"max_consumers":7})";
  wanted = create(wanted).config;
  EXPECT_EQ(wanted.duplicate_window, 2min);
  wanted.max_age = 30s;
  wanted.max_bytes = 1 << 20;
  ASSERT_EQ(code(run(js().update_stream(wanted, soon()))), std::nullopt);
  wanted.duplicate_window = 30s;
  EXPECT_EQ(run(js().stream_info(name, soon()))->config, wanted);
  EXPECT_THAT(wanted.other_fields, HasSubstr(R"("max_consumers":7)"));
  wanted.storage = Storage::memory;
  EXPECT_EQ(code(run(js().update_stream(wanted, soon()))), ErrorCode::invalid_argument);
}

TEST_P(Contract, refuses_replicas_and_bytes_that_it_does_not_have) {
  StreamConfig wanted = config();
  wanted.replicas = 5;
  EXPECT_EQ(code(run(js().create_stream(wanted, soon()))), ErrorCode::unsupported);
  wanted.replicas = 6;
  EXPECT_EQ(code(run(js().create_stream(wanted, soon()))), ErrorCode::invalid_argument);
  wanted = config();
  wanted.max_bytes = std::int64_t{1} << 59;
  EXPECT_EQ(code(run(js().create_stream(wanted, soon()))), ErrorCode::out_of_space);
  wanted = config();
  wanted.max_age = 1ms;
  EXPECT_EQ(code(run(js().create_stream(wanted, soon()))), ErrorCode::invalid_argument);
  wanted.name += ".dotted";
  EXPECT_EQ(code(run(js().create_stream(wanted, soon()))), ErrorCode::invalid_argument);
}

TEST_P(Contract, headers_count_towards_both_limits_of_size) {
  create();
  const Expect expect{.last_sequence = 0};
  const std::size_t headers = header_bytes({{"Nats-Expected-Last-Sequence", "0"}});
  const std::size_t room = js().client().server().max_payload - headers;
  EXPECT_EQ(code(publish(std::string(room + 1, 'm'), expect)), ErrorCode::too_large);
  ASSERT_EQ(publish(std::string(room, 'm'), expect)->sequence, 1u);
  await_replicas();
  for (const ReadFrom from : {ReadFrom::leader, ReadFrom::direct})
    EXPECT_EQ(get(Query::at(1), from).value().value().body.size(), room);

  StreamConfig small = config();
  small.max_message_bytes = 100;
  ASSERT_TRUE(run(js().update_stream(small, soon())));
  EXPECT_EQ(code(publish(std::string(101 - headers, 'm'), {.last_sequence = 1})),
            ErrorCode::too_large);
  EXPECT_EQ(publish(std::string(100 - headers, 'm'), {.last_sequence = 1})->sequence, 2u);
}

TEST_P(Contract, a_stream_at_its_limit_drops_the_oldest_or_refuses) {
  StreamConfig wanted = config();
  const std::uint64_t each = 30 + name.size() + 2 + 1000;
  wanted.max_bytes = static_cast<std::int64_t>(2 * each + 10);
  create(wanted);
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(publish(std::string(1000, 'm')));
  EXPECT_EQ(state().first, 2u);
  EXPECT_EQ(state().bytes, 2 * each);
  wanted.discard = Discard::newest;
  ASSERT_TRUE(run(js().update_stream(wanted, soon())));
  EXPECT_EQ(code(publish(std::string(1000, 'm'))), ErrorCode::out_of_space);
  EXPECT_EQ(state().last, 3u);
}

TEST_P(Contract, age_empties_a_stream_and_keeps_its_sequence) {
  StreamConfig wanted = config();
  wanted.max_age = 100ms;
  create(wanted);
  ASSERT_TRUE(publish("a"));
  ASSERT_TRUE(eventually([&] { return state().messages == 0; }));
  EXPECT_EQ(state().first, 2u);
  EXPECT_EQ(publish("b", {.last_sequence = 1})->sequence, 2u);
}

TEST_P(Contract, keeps_one_message_for_each_subject_and_lists_subjects) {
  StreamConfig wanted = config();
  wanted.max_messages_per_subject = 1;
  create(wanted);
  for (const char* subject : {"a.1", "a.2", "a.1", "b.1"}) ASSERT_TRUE(publish("m", {}, subject));
  const auto subjects = [&](const std::string& filter) {
    return run(js().stream_subjects(name, name + filter, soon())).value().subjects;
  };
  using testing::Pair;
  EXPECT_THAT(subjects(".a.*"), ElementsAre(Pair(name + ".a.1", 1), Pair(name + ".a.2", 1)));
  EXPECT_THAT(subjects(".c.>"), ElementsAre());
  EXPECT_EQ(sequence(Query::last(name + ".a.1")), 3u);
}

TEST_P(Contract, a_stream_may_deny_deleting_and_purging) {
  StreamConfig wanted = config();
  wanted.deny_delete = wanted.deny_purge = true;
  create(wanted);
  ASSERT_TRUE(publish("a"));
  EXPECT_EQ(code(run(js().delete_message(name, 1, soon()))), ErrorCode::configuration);
  EXPECT_EQ(code(run(js().purge(name, {}, soon()))), ErrorCode::configuration);
  EXPECT_EQ(state().messages, 1u);
}

TEST_P(Contract, names_the_sequence_at_a_time_and_leaves_no_consumer) {
  create();
  EXPECT_EQ(run(js().sequence_at(name, 5, soon())), 1u);
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(publish("m"));
  const UnixNanos third = get(Query::at(3)).value().value().time;
  EXPECT_EQ(run(js().sequence_at(name, 0, soon())), 1u);
  EXPECT_EQ(run(js().sequence_at(name, third, soon())), 3u);
  EXPECT_EQ(run(js().sequence_at(name, third + 1, soon())), 4u);
  EXPECT_EQ(run(js().sequence_at(name, INT64_MAX, soon())), 5u);
  const auto consumers_are_gone = [&] {
    const auto info = run(js().client().request({"$JS.API.STREAM.INFO." + name}, soon()));
    return as_text(info.value().body.view()).contains("\"consumer_count\":0");
  };
  // Left alone, they would go after five seconds.
  EXPECT_TRUE(eventually(consumers_are_gone, 3s));
}

TEST_P(Contract, lists_and_announces_streams) {
  std::vector<StreamEvent::Kind> events;
  const Subscription watch = js().watch_streams([&](const StreamEvent& event) {
    if (event.stream == name && (events.empty() || events.back() != event.kind))
      events.push_back(event.kind);
  });
  ASSERT_TRUE(run(js().client().flush(soon())));
  await_replicas();
  StreamConfig wanted = create().config;
  EXPECT_THAT(run(js().stream_names(soon())).value(), testing::Contains(name));
  EXPECT_TRUE(std::ranges::any_of(run(js().list_streams(soon())).value(),
                                  [&](const auto& info) { return info.config.name == name; }));
  EXPECT_GE(run(js().account_info(soon())).value().streams, 1u);
  wanted.max_messages = 9;
  ASSERT_TRUE(run(js().update_stream(wanted, soon())));
  ASSERT_TRUE(run(js().delete_stream(name, soon())));
  eventually([&] { return events.size() == 3; });
  js().client().unsubscribe(watch);
  using enum StreamEvent::Kind;
  EXPECT_THAT(events, ElementsAre(created, updated, deleted));
}

std::vector<std::string> backends() {
  std::vector<std::string> names{"old_model", "new_model", "old_model_of_3", "new_model_of_3"};
  if (std::getenv("WEIR_TEST_NATS_URL")) names.emplace_back("server");
  return names;
}

INSTANTIATE_TEST_SUITE_P(Nats, Contract, testing::ValuesIn(backends()),
                         [](const auto& test) { return test.param; });

}  // namespace
}  // namespace weir::nats
