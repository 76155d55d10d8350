#include "admin/admin_server.h"

#include <gtest/gtest.h>

#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::admin {
namespace {

class FakeCatalog final : public api::Catalog {
 public:
  const std::string& cluster_id() const override { return id; }
  const api::TopicInfo* topic(std::string_view) const override { return nullptr; }
  const api::TopicInfo* topic(TopicId) const override { return nullptr; }
  std::optional<api::PartitionInfo> partition(api::PartitionRef) const override { return {}; }
  std::vector<api::ProducerInfo> producers(api::PartitionRef) const override { return {}; }
  std::size_t topic_count() const override { return 3; }
  void visit_topics(std::string_view,
                    const std::function<bool(const api::TopicInfo&)>&) const override {}
  const std::vector<api::BrokerInfo>& brokers() const override { return live; }
  LeaderEpoch placement_epoch() const override { return LeaderEpoch(5); }
  const api::ConfigMap& broker_configs(NodeId) const override { return configs; }
  std::int32_t broker_config_version(NodeId) const override { return 0; }
  const api::ConfigMap& resource_configs(api::ConfigResource, std::string_view) const override {
    return configs;
  }
  std::int32_t resource_config_version(api::ConfigResource, std::string_view) const override {
    return 0;
  }
  std::int32_t resources_version() const override { return 0; }
  void visit_resources(
      api::ConfigResource,
      const std::function<void(const std::string&, const api::ConfigMap&)>&) const override {}

  std::string id = "weir-\"x\"";
  std::vector<api::BrokerInfo> live{
      {.node_id = NodeId(1), .zone = "z1", .endpoints = {{"PLAINTEXT", "plaintext", "h", 9092}}}};
  api::ConfigMap configs;
};

/// Knows only where it stands; all else must not be asked by admin pages.
class FakeEngine final : public api::Engine {
 public:
  explicit FakeEngine(rt::Loop& loop) : loop_(loop) {}
  rt::Loop& loop() override { return loop_; }
  const api::Catalog& catalog() const override { return catalog_; }
  api::Status status() const override {
    EXPECT_TRUE(loop_.is_current()) << "engine state is read on the engine's loop";
    return now;
  }
  std::optional<std::string> not_ready_reason() const override { return not_ready; }
  Position folded() const override { return Position(41); }
  FeatureLevel feature_level() const override { return FeatureLevel(1); }
  NodeId node_id() const override { return NodeId(1); }
  rt::Task<Result<void>> barrier(MonoTime, std::vector<api::NamedTopic>) override {
    co_return Result<void>();
  }
  rt::Task<std::vector<api::ProduceOutcome>> produce(std::vector<api::ProduceItem>,
                                                     MonoTime) override {
    co_return std::vector<api::ProduceOutcome>();
  }
  rt::Task<std::vector<api::FetchedPartition>> fetch(std::vector<api::FetchItem>, api::FetchOptions,
                                                     const bool*) override {
    co_return std::vector<api::FetchedPartition>();
  }
  void wake_parked() override {}
  rt::Task<std::vector<api::TimestampAnswer>> find_timestamps(std::vector<api::TimestampQuery>,
                                                              MonoTime) override {
    co_return std::vector<api::TimestampAnswer>();
  }
  rt::Task<std::vector<api::CreateTopicOutcome>> create_topics(std::vector<api::NewTopic>,
                                                               MonoTime) override {
    co_return std::vector<api::CreateTopicOutcome>();
  }
  rt::Task<std::vector<api::Outcome>> delete_topics(std::vector<TopicId>, MonoTime) override {
    co_return std::vector<api::Outcome>();
  }
  rt::Task<std::vector<api::Outcome>> create_partitions(std::vector<api::GrowTopic>,
                                                        MonoTime) override {
    co_return std::vector<api::Outcome>();
  }
  rt::Task<std::vector<api::Outcome>> alter_configs(std::vector<api::AlterConfig>,
                                                    MonoTime) override {
    co_return std::vector<api::Outcome>();
  }
  rt::Task<std::vector<api::DeleteRecordsOutcome>> delete_records(
      std::vector<api::DeleteRecordsItem>, MonoTime) override {
    co_return std::vector<api::DeleteRecordsOutcome>();
  }
  rt::Task<api::Outcome> raise_feature_level(FeatureLevel, MonoTime) override {
    co_return api::Outcome();
  }
  rt::Task<api::Outcome> expire_broker(NodeId, MonoTime) override { co_return api::Outcome(); }
  rt::Task<Result<ProducerId>> new_producer_id(MonoTime) override { co_return ProducerId(1); }
  api::ConsumerGroupApi& consumer_groups() override {
    ensure_failed("nobody asks for groups here", __FILE__, __LINE__);
  }
  api::OffsetApi& offsets() override {
    ensure_failed("nobody asks for offsets here", __FILE__, __LINE__);
  }
  api::GroupDirectoryApi& group_directory() override {
    ensure_failed("nobody asks for groups here", __FILE__, __LINE__);
  }
  api::SecurityApi& security() override {
    ensure_failed("nobody asks for users here", __FILE__, __LINE__);
  }
  api::GroupApi& groups() override {
    ensure_failed("nobody asks for groups here", __FILE__, __LINE__);
  }

  api::Status now;
  std::optional<std::string> not_ready;

 private:
  rt::Loop& loop_;
  FakeCatalog catalog_;
};

rt::Task<void> request(rt::sim::SimNode& node, std::string text, std::string& answer) {
  auto stream =
      co_await node.network().connect(node.loop(), {"broker", 9093}, node.loop().now() + 5s);
  if (!stream) co_return;
  Bytes part = as_bytes(text);
  (void)co_await (*stream)->write(std::span(&part, 1));
  std::array<std::byte, 4096> bytes;
  for (;;) {
    Result<std::size_t> size = co_await (*stream)->read_some(bytes);
    if (!size || *size == 0) co_return;
    answer.append(as_text(Bytes(bytes).first(*size)));
  }
}

class AdminServerTest : public testing::Test {
 protected:
  AdminServerTest() {
    pool_.try_reserve(100);
    ring_.record(MonoTime(Duration(7)), DecisionKind::propose, {.a = 11, .b = 2}, "first");
    ring_.record(MonoTime(Duration(9)), DecisionKind::entry_won, {.a = 11}, "second");
    auto server = AdminServer::start(broker_.loop(), broker_.network(), {"broker", 9093},
                                     {.metrics = metrics_,
                                      .pools = {&pool_},
                                      .rings = {&ring_},
                                      .door = {.access = PageAccess::anyone}},
                                     log_);
    EXPECT_TRUE(server);
    server_ = std::move(*server);
    std::vector<api::Status> table(2);
    table.front().push_back({"text", "a"});
    engine_.now = {{"folded", 41u},
                   {"unknown", std::monostate()},
                   {"section", api::Status{{"flag", true}, {"table", table}}}};
  }
  ~AdminServerTest() override {
    broker_.spawn(server_->stop());
    world_.run_for(1s);
  }
  std::string ask(const std::string& method, const std::string& target) {
    std::string answer;
    client_.spawn(request(client_, method + " " + target + " HTTP/1.0\r\n\r\n", answer));
    world_.run_for(2s);
    return answer;
  }
  void expect(const std::string& answer, std::vector<const char*> parts) {
    for (const char* part : parts) EXPECT_NE(answer.find(part), std::string::npos) << answer;
  }

  NullLogger log_;
  Metrics metrics_;
  MemoryPool pool_{"in", 1000};
  DecisionRing ring_{"state"};
  rt::sim::SimWorld world_{7};
  rt::sim::SimNode& broker_ = world_.start_node({.host = "broker"});
  rt::sim::SimNode& client_ = world_.start_node({.host = "client"});
  /// On another loop of the process, as in a broker with lanes.
  FakeEngine engine_{broker_.make_loop()};
  std::unique_ptr<AdminServer> server_;
};

TEST_F(AdminServerTest, is_healthy_but_not_ready_before_there_is_an_engine) {
  expect(ask("GET", "/healthz"), {"HTTP/1.1 200 OK", "\r\n\r\nok\n"});
  expect(ask("GET", "/readyz"), {"HTTP/1.1 503 ", "starting"});
  expect(ask("GET", "/metrics"), {"200 OK", "weir_ready 0\n", "weir_parked_fetches 0\n"});
}

TEST_F(AdminServerTest, ready_follows_the_engine_and_says_why_not) {
  server_->set_engine(&engine_);
  expect(ask("GET", "/readyz"), {"200 OK", "ready\n"});
  engine_.not_ready = "cannot commit: no space left";
  expect(ask("GET", "/readyz"), {"503 Service Unavailable", "cannot commit: no space left\n"});
  expect(ask("GET", "/healthz"), {"200 OK"});
}

TEST_F(AdminServerTest, metrics_hold_the_registry_and_the_engines_gauges) {
  metrics_.counter("weir_requests_total", "Requests.", "api=\"Fetch\"").add(5);
  server_->set_engine(&engine_);
  engine_.now.push_back({"parked_fetches", 12u});
  expect(
      ask("GET", "/metrics"),
      {"Content-Type: text/plain; version=0.0.4", "weir_requests_total{api=\"Fetch\"} 5\n",
       "weir_folded_position 41\n", "weir_parked_fetches 12\n", "weir_topics 3\n",
       "weir_live_brokers 1\n", "weir_ready 1\n", "weir_memory_pool_used_bytes{pool=\"in\"} 100\n",
       "weir_memory_pool_limit_bytes{pool=\"in\"} 1000\n", "weir_build_info{version=\""});
}

TEST_F(AdminServerTest, state_is_valid_json) {
  server_->set_engine(&engine_);
  expect(ask("GET", "/debug/state"),
         {"Content-Type: application/json", "{\"cluster_id\":\"weir-\\\"x\\\"\"", "\"folded\":41",
          R"("unknown":null,"section":{"flag":true,"table":[{"text":"a"},{}]},"topics":3)",
          "\"zone\":\"z1\"", "{\"pool\":\"in\",\"used_bytes\":100,\"limit_bytes\":1000}"});
}

TEST_F(AdminServerTest, decisions_show_the_last_ones) {
  expect(ask("GET", "/debug/decisions"),
         {"\"ring\":\"state\",\"recorded\":2",
          "{\"at_ns\":7,\"kind\":\"propose\",\"a\":11,\"b\":2,\"c\":0,\"label\":\"first\"}",
          "\"label\":\"second\""});
  EXPECT_EQ(ask("GET", "/debug/decisions?limit=1").find("first"), std::string::npos);
}

TEST_F(AdminServerTest, an_engine_without_transactions_has_none_open) {
  expect(ask("GET", "/debug/transactions"), {"HTTP/1.1 503 ", "starting"});
  server_->set_engine(&engine_);
  expect(ask("GET", "/debug/transactions"), {"200 OK", R"({"transactions":[],"more":false})"});
  expect(ask("GET", "/debug/transactions?topic=absent"), {"404 Not Found", "no such topic"});
}

TEST_F(AdminServerTest, other_paths_and_methods_are_refused) {
  expect(ask("GET", "/nothing"), {"404 Not Found"});
  expect(ask("POST", "/nothing"), {"404 Not Found"});
  expect(ask("POST", "/metrics"), {"405 Method Not Allowed", "Allow: GET, HEAD\r\n"});
  expect(ask("GET", "/"), {"200 OK", "/debug/state"});
  std::string head = ask("HEAD", "/healthz");
  expect(head, {"200 OK", "Content-Length: 3\r\n"});
  EXPECT_TRUE(head.ends_with("\r\n\r\n"));
}

}  // namespace
}  // namespace weir::admin
