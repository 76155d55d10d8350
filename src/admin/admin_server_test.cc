#include "admin/admin_server.h"

#include <gtest/gtest.h>

#include "admin/fake_engine_for_test.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::admin {
namespace {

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
    for (const char* name : {"a", "b", "c"}) engine_.state.add(name, 1);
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

TEST_F(AdminServerTest, the_stream_pages_wait_for_the_engine) {
  expect(ask("GET", "/v1/stream/"), {"200 OK", R"("topics":"/v1/stream/topics")"});
  for (const char* path : {"/v1/stream/status", "/v1/stream/topics", "/v1/stream/groups"})
    expect(ask("GET", path), {"HTTP/1.1 503 ", "starting"});
  server_->set_engine(&engine_);
  expect(ask("GET", "/v1/stream/status"), {R"("ready":true,"not_ready_reason":null,"version")"});
  expect(ask("GET", "/v1/stream/topics"), {"application/json", R"({"topics":[{"name":"a")"});
  expect(ask("GET", "/v1/stream/groups"), {R"({"groups":[],"next":null})"});
  engine_.not_ready = "no leader";
  expect(ask("GET", "/v1/stream/status"), {R"("ready":false,"not_ready_reason":"no leader")"});
}

TEST_F(AdminServerTest, the_root_of_a_gateway_leads_to_pages_that_are_guarded) {
  broker_.spawn(server_->stop());
  world_.run_for(1s);
  server_.reset();
  server_ = AdminServer::start(broker_.loop(), broker_.network(), {"broker", 9093},
                               {.metrics = metrics_, .root_leads_to_stream = true}, log_)
                .value();
  server_->set_engine(&engine_);
  expect(ask("GET", "/"), {"HTTP/1.1 302 Found", "Location: /v1/stream/\r\n"});
  for (const char* path :
       {"/v1/stream/", "/v1/stream/status", "/v1/stream/topics", "/v1/stream/groups"})
    expect(ask("GET", path), {"403 Forbidden", "--admin-auth"});
  expect(ask("GET", "/healthz"), {"200 OK"});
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
