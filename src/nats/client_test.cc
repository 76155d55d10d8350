#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nats/sim/fixture_for_test.h"
#include "nats/text.h"

namespace weir::nats {
namespace {

using sim::Fate;
using testing::ElementsAre;
using testing::HasSubstr;

struct Nats : testing::Test, sim::Fixture {
  Nats() {
    ENSURE(model.create({.name = "s", .subjects = {"s.>"}, .allow_direct = true}).has_value());
  }

  using Outcome = std::optional<Result<PublishAnswer>>;
  static rt::Task<void> publish_into(JetStream js, std::string body, Expect expect,
                                     MonoTime deadline, Outcome& outcome) {
    outcome = co_await js.publish({"s.x", {}, to_bytes(body)}, std::move(expect), deadline);
  }
  /// Starts a publish, whose outcome appears as the world runs.
  Outcome& start(Client& by, std::string body = "m", Expect expect = {}) {
    Outcome& outcome = node.make<Outcome>();
    node.spawn(publish_into(JetStream(by), std::move(body), std::move(expect), soon(), outcome));
    return outcome;
  }
  Result<PublishAnswer> publish(std::string body = "m") {
    return run(jetstream.publish({"s.x", {}, to_bytes(body)}, {}, soon()));
  }
  void doom(Fate fate) {
    server.set_hook([fate](const sim::Request&) { return fate; });
  }
  Client& connected(ClientOptions options) {
    Client& other = make_client(node, std::move(options));
    EXPECT_TRUE(run(other.connect(soon())));
    return other;
  }
  Sequence last() { return model.stream("s")->last; }
  bool has(Sequence sequence, ReadFrom from = ReadFrom::leader) {
    return run(jetstream.get("s", Query::at(sequence), from, soon())).value().has_value();
  }
};

TEST_F(Nats, a_request_that_may_have_arrived_is_never_called_unsent) {
  doom({Fate::Kind::lose_answer});
  EXPECT_EQ(publish().error().code, ErrorCode::timed_out);
  doom({Fate::Kind::disconnect_after});
  EXPECT_EQ(publish().error().code, ErrorCode::unknown_outcome);
  doom({Fate::Kind::disconnect_before});
  EXPECT_EQ(publish().error().code, ErrorCode::unknown_outcome);
  doom({Fate::Kind::no_responders});
  EXPECT_EQ(publish()->kind, PublishAnswer::Kind::no_responders);
  EXPECT_EQ(run(jetstream.stream_info("s", soon())).error().code, ErrorCode::unavailable);
  world.run_for(1min);
  EXPECT_EQ(last(), 2u);
}

TEST_F(Nats, a_request_that_is_called_unsent_is_never_sent_later) {
  server.restart(8s);
  world.run_for(10ms);
  const Error error = publish().error();
  EXPECT_EQ(error.code, ErrorCode::unavailable);
  EXPECT_THAT(error.message, HasSubstr("no connection to NATS: nats://nats:4222"));
  EXPECT_EQ(client.publish({"s.x"}).error().code, ErrorCode::unavailable);
  world.run_for(1min);
  ASSERT_TRUE(client.connected());
  EXPECT_EQ(last(), 0u);
}

TEST_F(Nats, requests_wait_for_the_next_connection_in_order) {
  server.restart(1s);
  world.run_for(10ms);
  const Outcome& first = start(client);
  const Outcome& second = start(client);
  world.run_for(5s);
  EXPECT_EQ(first.value().value().sequence, 1u);
  EXPECT_EQ(second.value().value().sequence, 2u);
}

TEST_F(Nats, a_late_answer_is_not_taken_for_the_next_one) {
  doom({.answer_delay = 6s});
  EXPECT_EQ(publish().error().code, ErrorCode::timed_out);
  doom({.answer_delay = 3s});
  EXPECT_EQ(publish()->sequence, 2u);
}

TEST_F(Nats, subscriptions_outlive_connections_until_they_are_ended) {
  std::vector<std::string> heard;
  Subscription subscription{};
  subscription = *client.subscribe("news.*", [&](const Message& message) {
    if (message.subject == "news.last") client.unsubscribe(subscription);
    heard.push_back(message.subject);
  });
  client.on_connect([&] {
    for (const char* subject : {"news.a", "news.last", "news.b"})
      EXPECT_TRUE(client.publish({subject}));
  });
  server.drop_clients();
  world.run_for(1s);
  EXPECT_THAT(heard, ElementsAre("news.a", "news.last"));
  EXPECT_EQ(client.counts().connections, 2u);
}

TEST_F(Nats, an_idle_server_is_kept_and_a_silent_one_is_left) {
  world.run_for(1min);
  node.pause();
  world.run_for(1min);
  node.resume();
  world.run_for(1s);
  EXPECT_EQ(client.counts().connections, 1u);
  server_node.pause();
  world.run_for(6100ms);
  EXPECT_THAT(client.problem(), HasSubstr("has not answered a PING"));
  server_node.resume();
  world.run_for(10s);
  EXPECT_EQ(client.problem(), "");
}

TEST_F(Nats, attempts_become_rare_while_the_server_refuses) {
  int attempts = 0;
  server.options().admits = [&](const sim::SignIn&) { return ++attempts < 0; };
  server.drop_clients();
  world.run_for(1min);
  EXPECT_THAT(attempts, testing::AllOf(testing::Ge(30), testing::Le(70)));
}

TEST_F(Nats, moves_to_an_announced_server_and_leaves_a_lame_duck_without_loss) {
  server.options().connect_urls = {"nats:4223"};
  Client& other = connected(client_options());
  server.announce_lame_duck();
  world.run_for(10s);
  EXPECT_EQ(other.counts().connections, 1u) << "there is no better server yet";
  doom({.answer_delay = 500ms});
  ASSERT_TRUE(server.listen({"nats", 4223}));
  std::vector<const Outcome*> outcomes;
  for (int i = 0; i < 30; ++i) {
    outcomes.push_back(&start(other));
    world.run_for(100ms);
  }
  world.run_for(2s);
  EXPECT_EQ(other.server().url, "nats://nats:4223");
  for (const Outcome* outcome : outcomes) EXPECT_TRUE(outcome->value());
  EXPECT_EQ(last(), 30u);
}

TEST_F(Nats, tries_each_url) {
  EXPECT_EQ(connected({.servers = *parse_urls("nowhere,nats:1,nats")}).server().url,
            "nats://nats:4222");
  Client& lost = make_client(node, {.servers = *parse_urls("nats:1,nats:2")});
  const Error error = run(lost.connect(soon())).error();
  EXPECT_EQ(error.code, ErrorCode::unavailable);
  EXPECT_THAT(error.message, testing::AllOf(HasSubstr("nats:1"), HasSubstr("nats:2")));
}

TEST_F(Nats, a_forbidden_subject_is_named_and_harms_no_other_request) {
  server.options().denied_publish = {"$JS.API.STREAM.INFO.*"};
  server.options().denied_subscribe = {"news"};
  const Outcome& allowed = start(client);
  const Error error = run(jetstream.stream_info("s", soon())).error();
  EXPECT_EQ(error.code, ErrorCode::configuration);
  EXPECT_THAT(error.message, HasSubstr("may not publish on $JS.API.STREAM.INFO.s"));
  ASSERT_TRUE(client.subscribe("news", [](const Message&) {}));
  ASSERT_TRUE(run(client.flush(soon())));
  EXPECT_THAT(client.problem(), HasSubstr("may not subscribe to news"));
  EXPECT_TRUE(allowed.value());
}

TEST_F(Nats, refuses_bad_subjects_and_headers_before_sending) {
  EXPECT_EQ(client.publish({"s.x 0\r\n\r\nPUB s.y"}).error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(run(client.request({"s.x", {{"a", "b\r\n"}}}, soon())).error().code,
            ErrorCode::invalid_argument);
  const auto found =
      run(jetstream.get_all("s", {Query::last("a b"), Query::at(1)}, ReadFrom::leader, soon()));
  EXPECT_EQ(found[0].error().code, ErrorCode::invalid_argument);
  EXPECT_TRUE(found[1]);
  EXPECT_EQ(server.count(), 1u);
}

TEST_F(Nats, publishing_is_refused_while_the_buffer_is_full) {
  ClientOptions options = client_options();
  options.outgoing_bytes_max = 1 << 20;
  Client& other = connected(options);
  const Outgoing message{"s.x", {}, to_bytes(std::string(100'000, 'm'))};
  Sequence taken = 0;
  while (taken < 100 && other.publish(message)) ++taken;
  EXPECT_EQ(taken, 12u) << "one is being written, and eleven wait";
  ASSERT_TRUE(run(other.flush(soon())));
  EXPECT_EQ(last(), taken);
  EXPECT_TRUE(other.publish(message));
}

TEST_F(Nats, stopping_ends_every_request_and_every_task) {
  doom({Fate::Kind::lose_answer});
  const Outcome& sent = start(client);
  world.run_for(1s);
  run(client.stop());
  EXPECT_EQ(sent.value().error().code, ErrorCode::unknown_outcome);
  EXPECT_EQ(publish().error().code, ErrorCode::cancelled);

  server_node.pause();
  Client& dialing = make_client(node);
  EXPECT_FALSE(run(dialing.connect(soon(1s))));
  const Outcome& unsent = start(dialing);
  world.run_for(1ms);
  const MonoTime limit = soon(1ms);
  run(dialing.stop());
  EXPECT_LT(node.mono_now(), limit);
  EXPECT_EQ(unsent.value().error().code, ErrorCode::cancelled);
  server_node.resume();
  run(server_node, server.stop());
  world.run_for(1ms);
  node.exit();
  server_node.exit();
}

TEST_F(Nats, a_list_misses_no_stream_while_others_are_deleted) {
  model.options().streams_per_page = 4;
  for (char name = 'a'; name < 'p'; ++name) ASSERT_TRUE(model.create({.name = {name}}));
  int page = 0;
  server.set_hook([&](const sim::Request&) {
    if (++page == 2)
      for (const char* name : {"a", "b", "c"}) model.delete_stream(name);
    return Fate{};
  });
  std::string names;
  const auto streams = run(jetstream.list_streams(soon()));
  for (const StreamInfo& info : streams.value()) names += info.config.name;
  EXPECT_EQ(names, "abcdefghijklmnos");
}

TEST_F(Nats, subjects_come_from_all_pages) {
  model.options().subjects_per_page = 3;
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(model.append({"s." + std::to_string(i)}));
  EXPECT_EQ(run(jetstream.stream_subjects("s", "s.*", soon())).value().subjects.size(), 10u);
}

TEST_F(Nats, the_model_can_refuse_because_of_a_message_that_cannot_be_read_yet) {
  model.set_commit_delay(1s);
  const Outcome& winner = start(client, "a", {.last_sequence = 0});
  const Outcome& loser = start(client, "b", {.last_sequence = 0});
  EXPECT_FALSE(has(1));
  world.run_for(100ms);
  EXPECT_EQ(loser.value().value().last_sequence, 1u);
  EXPECT_FALSE(winner);
  world.run_for(1s);
  EXPECT_TRUE(winner && has(1));
}

TEST_F(Nats, the_model_has_lagging_replicas_and_stale_leaders) {
  model.set_replica_lag(1s);
  ASSERT_TRUE(publish());
  EXPECT_TRUE(has(1) && !has(1, ReadFrom::direct));
  model.cut_off_leader("s", 10s);
  ASSERT_EQ(publish()->sequence, 2u);
  EXPECT_FALSE(has(2));
  EXPECT_EQ(run(jetstream.stream_info("s", soon()))->state.last, 1u);
  world.run_for(10s);
  EXPECT_TRUE(has(2) && has(2, ReadFrom::direct));
}

TEST_F(Nats, the_model_loses_its_leader_its_room_and_its_tail) {
  model.lose_leader("s", 1s);
  EXPECT_EQ(publish()->kind, PublishAnswer::Kind::no_responders);
  EXPECT_EQ(run(jetstream.list_streams(soon())).error().code, ErrorCode::unavailable);
  world.run_for(1s);
  ASSERT_TRUE(publish() && publish());
  model.set_full(true);
  EXPECT_EQ(publish().error().code, ErrorCode::out_of_space);
  model.set_full(false);
  model.roll_back("s", 1);
  EXPECT_EQ(publish()->sequence, 2u);
}

TEST_F(Nats, the_model_drops_a_slow_consumer) {
  ASSERT_TRUE(publish(std::string(100'000, 'm')));
  server.options().pending_bytes_max = 50'000;
  EXPECT_EQ(run(jetstream.get("s", Query::at(1), ReadFrom::direct, soon())).error().code,
            ErrorCode::unknown_outcome);
}

TEST_F(Nats, the_old_model_changes_a_creation_time_as_the_old_server_does) {
  model.options().version = sim::kOldServer;
  const UnixNanos created = model.stream("s")->created;
  world.run_for(1s);
  server.restart(1s);
  world.run_for(5s);
  ASSERT_TRUE(run(jetstream.update_stream(model.stream("s")->config, soon())));
  EXPECT_EQ(model.stream("s")->created, created);
  server.restart(1s);
  EXPECT_GT(model.stream("s")->created, created);
}

}  // namespace
}  // namespace weir::nats
