// The commit log in a stream: the contract, what can go wrong with servers and streams, and the
// layout of docs/formats/nats-streams.md.
#include "commitlog/nats/nats_log.h"

#include <gmock/gmock.h>

#include "commitlog/conformance_suite.h"
#include "nats/own_stream_for_test.h"
#include "objstore/conformance_disk.h"

namespace weir::commitlog {
namespace {

using nats::sim::Fate;
using nats::sim::kNewServer;
using nats::sim::kOldServer;
using objstore::chain_of;
using testing::ElementsAre;
using testing::HasSubstr;
using OnModel = nats::sim::OnModel<objstore::TaskRunner, NatsLog>;

class ModelHarness final : public LogHarness {
 public:
  ModelHarness(nats::Version version, std::int32_t replicas)
      : on_({.version = version, .servers = replicas}) {
    if (replicas > 1) on_.fixture.model.set_commit_delay(20ms);
    for (NatsLog*& log : logs_) log = &on_.start({"weir-log", replicas});
  }
  objstore::TaskRunner& runner() override { return on_; }
  CommitLog& client(std::size_t i) override { return *logs_[i]; }

 private:
  OnModel on_;
  std::array<NatsLog*, kClients> logs_{};
};

class RealHarness final : public LogHarness {
 public:
  objstore::TaskRunner& runner() override { return on_.thread; }
  CommitLog& client(std::size_t i) override { return on_.drivers[i]; }

 private:
  nats::sim::OnServers<objstore::DiskRunner, NatsLog> on_{kClients};
};

template <bool kNew, std::int32_t kReplicas>
std::unique_ptr<LogHarness> on_model() {
  return std::make_unique<ModelHarness>(kNew ? kNewServer : kOldServer, kReplicas);
}
std::vector<LogHarnessMaker> on_servers() {
  if (nats::sim::real_servers().empty()) return {};
  return {[]() -> std::unique_ptr<LogHarness> { return std::make_unique<RealHarness>(); }};
}

INSTANTIATE_TEST_SUITE_P(Model, CommitLogConformance,
                         testing::Values(&on_model<false, 1>, &on_model<true, 1>,
                                         &on_model<true, 3>));
INSTANTIATE_TEST_SUITE_P(Real, CommitLogConformance, testing::ValuesIn(on_servers()));

class NatsLogTest : public testing::TestWithParam<nats::Version> {
 protected:
  template <class T>
  T run(rt::Task<T> task) {
    return on_.fixture.run(std::move(task));
  }
  template <class T>
  Error error_of(rt::Task<Result<T>> task) {
    const Result<T> result = run(std::move(task));
    return result ? Error{ErrorCode::internal, "it succeeded"} : result.error();
  }
  Result<CreateOutcome> create(NatsLog& log, std::uint64_t at, std::string_view text = "entry") {
    return run(log.create(Position(at), chain_of(text)));
  }
  Error create_error(NatsLog& log, std::uint64_t at) {
    return error_of(log.create(Position(at), chain_of("entry")));
  }
  std::string read(NatsLog& log, std::uint64_t at) {
    const auto found = run(log.read(Position(at)));
    if (!found) return std::string(to_string(found.error().code));
    return *found ? std::string(as_text((*found)->view())) : "absent";
  }
  NatsLog& filled(std::uint64_t count, std::int32_t replicas = 1) {
    NatsLog& log = on_.start({"weir-log", replicas});
    for (std::uint64_t at = 0; at < count; ++at) EXPECT_EQ(create(log, at), CreateOutcome::won);
    return log;
  }
  Error start_error(nats::OwnStream stream = {"weir-log"}) {
    NatsLog& log = on_.make(std::move(stream));
    return error_of(log.start(on_.fixture.soon()));
  }
  void on_publish(std::function<Fate()> fate) {
    server_.set_hook([fate](const nats::sim::Request& request) {
      return request.message.subject.starts_with("weir-log.") ? fate() : Fate{};
    });
  }
  void update(const std::function<void(nats::StreamConfig&)>& change) {
    nats::StreamConfig config = model_.stream("weir-log")->config;
    change(config);
    ASSERT_TRUE(run(on_.fixture.jetstream.update_stream(config, on_.fixture.soon())));
    on_.fixture.world.run_for(6s);
  }

  OnModel on_{{.version = GetParam(), .servers = 3}};
  nats::sim::Model& model_ = on_.fixture.model;
  nats::sim::Server& server_ = on_.fixture.server;
};

INSTANTIATE_TEST_SUITE_P(Versions, NatsLogTest, testing::Values(kOldServer, kNewServer));

class ReplicatedLog : public NatsLogTest {};
INSTANTIATE_TEST_SUITE_P(Versions, ReplicatedLog, testing::Values(kNewServer));

TEST(OldServer, gets_no_log_with_replicas_and_no_purge_of_one_that_has_gained_some) {
  OnModel on{{.version = kOldServer, .servers = 3}};
  nats::sim::Fixture& fixture = on.fixture;
  const Result<void> refused = fixture.run(on.make({"weir-log", 3}).start(fixture.soon()));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("2.10 or later"));

  NatsLog& log = on.start({"weir-log"});
  for (std::uint64_t at = 0; at < 3; ++at)
    ASSERT_EQ(fixture.run(log.create(Position(at), chain_of("entry"))), CreateOutcome::won);
  nats::StreamConfig config = fixture.model.stream("weir-log")->config;
  config.replicas = 3;
  ASSERT_TRUE(fixture.run(fixture.jetstream.update_stream(config, fixture.soon())));
  EXPECT_FALSE(fixture.run(log.raise_floor(Position(2))));
  EXPECT_EQ(fixture.model.stream("weir-log")->messages.size(), 3u);
  EXPECT_FALSE(fixture.run(on.make({"weir-log"}).start(fixture.soon())));
}

TEST_P(NatsLogTest, an_entry_is_the_whole_body_of_the_message_after_its_position) {
  ASSERT_EQ(create(filled(1), 1, "second"), CreateOutcome::won);
  const nats::sim::Stream& stream = *model_.stream("weir-log");
  EXPECT_THAT(stream.config.subjects, ElementsAre("weir-log.*"));
  EXPECT_THAT(stream.messages.at(1).subject, testing::MatchesRegex("weir-log\\.[0-9a-f]{32}"));
  EXPECT_EQ(stream.messages.at(2).subject, stream.messages.at(1).subject);
  EXPECT_TRUE(stream.config.deny_delete);
  EXPECT_EQ(as_text(stream.messages.at(2).body.view()), "second");
}

TEST_P(NatsLogTest, the_start_finds_a_denied_subject_and_stores_nothing) {
  filled(1);
  on_.start({"weir-log"});
  EXPECT_EQ(model_.stream("weir-log")->last, 1u);
  server_.options().denied_publish = {"weir-log.>"};
  const Error error = start_error();
  EXPECT_EQ(error.code, ErrorCode::configuration);
  EXPECT_THAT(error.message, HasSubstr(model_.stream("weir-log")->messages.at(1).subject));
  EXPECT_THAT(error.message, HasSubstr("Permissions in docs/nats.md"));
}

TEST_P(NatsLogTest, a_win_and_a_look_at_the_tail_take_one_request_each) {
  NatsLog& log = filled(1);
  server_.reset_counts();
  EXPECT_EQ(create(log, 1), CreateOutcome::won);
  EXPECT_EQ(read(log, 2), "absent");
  EXPECT_EQ(server_.count(), 2u);
}

TEST_P(NatsLogTest, a_restart_between_a_publish_and_its_answer_leaves_it_unknown_and_readable) {
  NatsLog& log = filled(1);
  on_publish([] { return Fate{.answer_delay = 1s}; });
  std::optional<Result<CreateOutcome>> outcome;
  on_.fixture.node.spawn([](NatsLog& to, auto& out) -> rt::Task<void> {
    out = co_await to.create(Position(1), chain_of("mine"));
  }(log, outcome));
  on_.fixture.world.run_for(500ms);
  server_.restart(1s);
  server_.set_hook({});
  on_.fixture.world.run_for(5s);
  ASSERT_TRUE(outcome);
  EXPECT_EQ(*outcome, CreateOutcome::unknown);
  EXPECT_EQ(read(log, 1), "mine");
  EXPECT_EQ(create(log, 2), CreateOutcome::won);
}

TEST_P(NatsLogTest, a_publish_that_arrives_after_its_position_was_taken_does_not_land) {
  NatsLog& log = filled(1);
  on_publish([] { return Fate{.request_delay = 10s}; });
  EXPECT_EQ(create(log, 1, "late"), CreateOutcome::unknown);
  server_.set_hook({});
  EXPECT_EQ(create(log, 1, "prompt"), CreateOutcome::won);
  on_.fixture.world.run_for(20s);
  EXPECT_EQ(read(log, 1), "prompt");
  EXPECT_EQ(read(log, 2), "absent");
}

TEST_P(ReplicatedLog, a_winner_that_cannot_be_read_in_time_is_no_winner_yet) {
  NatsLog& log = filled(1, 3);
  model_.set_commit_delay(1min);
  EXPECT_EQ(create(log, 1), CreateOutcome::unknown);
  EXPECT_EQ(create(log, 1), CreateOutcome::unknown);
}

TEST_P(ReplicatedLog, a_stream_without_a_leader_refuses_for_a_while) {
  NatsLog& log = filled(1, 3);
  model_.lose_leader("weir-log", 10s);
  EXPECT_EQ(create_error(log, 1).code, ErrorCode::unavailable);
  EXPECT_EQ(read(log, 1), "unavailable");
  on_.fixture.world.run_for(10s);
  EXPECT_EQ(create(log, 1), CreateOutcome::won);
}

TEST_P(NatsLogTest, a_full_server_is_out_of_space) {
  NatsLog& log = filled(1);
  model_.set_full(true);
  EXPECT_EQ(create_error(log, 1).code, ErrorCode::out_of_space);
}

TEST_P(NatsLogTest, a_missing_stream_is_waited_for_and_not_made_anew) {
  NatsLog& log = filled(2);
  model_.delete_stream("weir-log");
  EXPECT_THAT(create_error(log, 2).message, HasSubstr("is missing"));
  EXPECT_EQ(read(log, 2), "unavailable");
  EXPECT_EQ(model_.stream("weir-log"), nullptr);
}

TEST_P(NatsLogTest, a_stream_that_was_made_anew_takes_no_entry_even_at_the_same_length) {
  NatsLog& writer = filled(2);
  NatsLog& reader = filled(0);
  model_.delete_stream("weir-log");
  filled(2);
  EXPECT_EQ(read(reader, 1), "not_found");
  on_.fixture.world.run_for(5s);
  EXPECT_EQ(create_error(writer, 2).code, ErrorCode::not_found);
  EXPECT_EQ(model_.stream("weir-log")->last, 2u);
  EXPECT_EQ(read(writer, 2), "not_found");
}

TEST_P(NatsLogTest, a_create_behind_a_rolled_back_tail_is_refused) {
  NatsLog& log = filled(3);
  model_.roll_back("weir-log", 2);
  EXPECT_EQ(create_error(log, 3).code, ErrorCode::precondition);
}

TEST_P(NatsLogTest, a_purged_position_is_not_taken_for_the_end) {
  NatsLog& log = filled(5);
  NatsLog& behind = filled(0);
  ASSERT_TRUE(run(log.raise_floor(Position(4))));
  EXPECT_EQ(read(behind, 2), "precondition");
  EXPECT_EQ(error_of(log.raise_floor(Position(5))).code, ErrorCode::precondition);
}

TEST_P(NatsLogTest, a_deleted_message_is_damage) {
  NatsLog& log = filled(3);
  model_.delete_message("weir-log", 2);
  EXPECT_EQ(read(log, 1), "corrupt");
}

TEST_P(NatsLogTest, refuses_a_stream_that_could_drop_entries_and_names_the_setting) {
  using Config = nats::StreamConfig;
  for (auto [config, setting] : std::vector<std::pair<Config, std::string>>{
           {{.max_age = 1h}, "max_age"},
           {{.max_bytes = 1 << 30}, "discard"},
           {{.max_messages = 1'000}, "discard"},
           {{.max_messages_per_subject = 1}, "max_msgs_per_subject"},
           {{.storage = nats::Storage::memory}, "memory"},
           {{.retention = "interest"}, "retention"},
           {{.deny_purge = true}, "purges"},
           {{.max_message_bytes = 65'536}, "max_msg_size"},
           {{.subjects = {"weir-log.>"}}, "one subject"}}) {
    config.name = "weir-log";
    if (config.subjects.empty()) config.subjects = {"weir-log.x"};
    ASSERT_TRUE(model_.create(config));
    const Error error = start_error();
    EXPECT_EQ(error.code, ErrorCode::configuration) << setting;
    EXPECT_THAT(error.message, HasSubstr(setting));
    model_.delete_stream("weir-log");
  }
}

TEST_P(NatsLogTest, takes_a_stream_of_the_operator_that_refuses_at_its_limit) {
  ASSERT_TRUE(model_.create({.name = "weir-log",
                             .subjects = {"ops.log"},
                             .discard = nats::Discard::newest,
                             .max_messages = 2}));
  NatsLog& log = filled(2);
  EXPECT_EQ(create_error(log, 2).code, ErrorCode::out_of_space);
}

TEST_P(NatsLogTest, writes_nothing_while_the_stream_has_an_age_limit) {
  NatsLog& log = filled(1);
  update([](nats::StreamConfig& config) { config.max_age = 1h; });
  EXPECT_EQ(create_error(log, 1).code, ErrorCode::configuration);
  update([](nats::StreamConfig& config) { config.max_age = 0s; });
  EXPECT_EQ(create(log, 1), CreateOutcome::won);
}

TEST_P(NatsLogTest, an_absence_ceases_to_be_a_proof_when_the_stream_gets_replicas) {
  NatsLog& log = filled(1);
  EXPECT_TRUE(log.absence_is_proof());
  update([](nats::StreamConfig& config) { config.replicas = 3; });
  EXPECT_EQ(read(log, 1), "absent");
  EXPECT_FALSE(log.absence_is_proof());
}

TEST_P(ReplicatedLog, warns_of_one_replica_and_of_fewer_than_asked_for) {
  on_.start({"three", 3});
  EXPECT_THAT(on_.logger.events, ElementsAre());
  on_.start({"one", 1});
  EXPECT_THAT(std::exchange(on_.logger.events, {}), ElementsAre("log_has_one_replica"));
  on_.start({"one", 3});
  EXPECT_THAT(on_.logger.events, ElementsAre("log_has_fewer_replicas", "log_has_one_replica"));
}

TEST_P(NatsLogTest, more_replicas_than_servers_need_a_person) {
  const Error error = start_error({"weir-log", 5});
  EXPECT_EQ(error.code, ErrorCode::configuration);
  EXPECT_THAT(error.message, HasSubstr("fewer replicas"));
}

TEST_P(NatsLogTest, the_largest_entry_follows_from_max_payload) {
  model_.options().max_payload = 1'000'000;
  NatsLog& log = filled(0);
  EXPECT_EQ(log.entry_bytes_max(), 998'976u);
  EXPECT_EQ(create(log, 0, std::string(998'976, 'x')), CreateOutcome::won);
  model_.options().max_payload = 64u << 20;
  EXPECT_EQ(filled(0).entry_bytes_max(), kEntryBytesMax);
  model_.options().max_payload = 512u << 10;
  EXPECT_THAT(start_error().message, HasSubstr("max_payload"));
}

TEST_P(NatsLogTest, a_read_only_log_creates_and_writes_nothing) {
  EXPECT_EQ(start_error({.name = "weir-log", .read_only = true}).code, ErrorCode::not_found);
  filled(2);
  NatsLog& log = on_.start({.name = "weir-log", .read_only = true});
  EXPECT_EQ(read(log, 0), "entry");
  EXPECT_EQ(create_error(log, 2).code, ErrorCode::configuration);
  EXPECT_EQ(error_of(log.raise_floor(Position(1))).code, ErrorCode::configuration);
}

}  // namespace
}  // namespace weir::commitlog
