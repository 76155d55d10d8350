// The fixture of contract_test.cc: one stream name, on the model or on a real server.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iterator>

#include "nats/sim/fixture_for_test.h"
#include "nats/text.h"
#include "rt/asio/file_system.h"
#include "rt/asio/loop.h"
#include "rt/asio/network.h"
#include "rt/asio/random.h"
#include "rt/asio/workers.h"
#include "rt/tls/context.h"

namespace weir::nats {

/// A client in the real world, set up by the environment.
struct RealClient {
  RealClient() = default;
  RealClient(const RealClient&) = delete;
  RealClient& operator=(const RealClient&) = delete;
  ~RealClient() { rt::asio::block_on(loop, stop()); }

  static std::string setting(const std::string& name) {
    const char* value = std::getenv(("WEIR_TEST_NATS_" + name).c_str());
    return value ? value : "";
  }
  static std::optional<rt::tls::Source> source(const std::string& name) {
    if (setting(name).empty()) return std::nullopt;
    std::ifstream file(setting(name));
    return rt::tls::Source{name, Secret(std::string(std::istreambuf_iterator(file), {}))};
  }
  ClientOptions options() {
    const rt::tls::Material material{.certificates = source("CERT"), .trusted = source("CA")};
    if (material.trusted) tls.emplace(rt::tls::Context::for_client(material).value());
    return {.servers = parse_urls(setting("URL")).value(),
            .credentials_file = setting("CREDS"),
            .tls = tls ? &*tls : nullptr,
            .tls_first = !setting("TLS_FIRST").empty()};
  }
  rt::Task<bool> stop() {
    co_await client.stop();
    co_return true;
  }

  rt::asio::AsioLoop loop;
  rt::asio::ThreadWorkers workers{"nats", 1};
  rt::asio::AsioNetwork network{workers};
  rt::asio::SystemRandom random;
  rt::asio::PosixFileSystem files;
  NullLogger logger;
  std::optional<rt::tls::CurrentContext> tls;
  Client client{{loop, network, random, logger, &files, &workers}, options()};
  JetStream jetstream{client};
};

class Contract : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    if (GetParam() != "server") {
      const Version version = GetParam().starts_with("old") ? sim::kOldServer : sim::kNewServer;
      replicas_ = GetParam().ends_with("_of_3") ? 3 : 1;
      simulated_.emplace(
          sim::ModelOptions{.version = version, .servers = replicas_, .store_bytes_max = 1u << 30});
      return;
    }
    real_.emplace();
    name += "-" + std::to_string(real_->random.next());
    replicas_ = to_number<std::int32_t>(RealClient::setting("REPLICAS")).value_or(1);
    const Result<void> connected = run(real_->client.connect(soon()));
    ASSERT_TRUE(connected) << describe(connected.error());
  }
  void TearDown() override {
    if (js().client().connected()) std::ignore = run(js().delete_stream(name, soon()));
  }

  JetStream& js() { return real_ ? real_->jetstream : simulated_->jetstream; }
  sim::Model* model() { return real_ ? nullptr : &simulated_->model; }
  MonoTime soon(Duration wait = 20s) { return js().client().loop().now() + wait; }
  template <class T>
  T run(rt::Task<T> task) {
    return real_ ? rt::asio::block_on(real_->loop, std::move(task))
                 : simulated_->run(std::move(task));
  }
  /// Returns the code of an error, which the output of a failed test shows in full.
  template <class T>
  std::optional<ErrorCode> code(const Result<T>& result) {
    if (result) return std::nullopt;
    traces_.emplace_back(__FILE__, __LINE__, describe(result.error()));
    return result.error().code;
  }
  bool eventually(const std::function<bool()>& holds, Duration patience = 20s) {
    for (const MonoTime deadline = soon(patience); !holds(); run(rest(20ms)))
      if (soon(0s) >= deadline) return false;
    return true;
  }
  /// No answer tells that all replicas have caught up, or have heard of a subscription.
  void await_replicas() {
    if (replicas_ > 1) run(rest(1s));
  }

  StreamConfig config() const {
    return {.name = name, .subjects = {name + ".>"}, .replicas = replicas_, .allow_direct = true};
  }
  StreamInfo create(std::optional<StreamConfig> wanted = {}) {
    const Result<StreamInfo> info = run(js().create_stream(wanted.value_or(config()), soon()));
    EXPECT_EQ(code(info), std::nullopt);
    await_replicas();
    return info.value();
  }
  Result<PublishAnswer> publish(std::string_view body, Expect expect = {},
                                const std::string& subject = "x") {
    return run(js().publish({name + "." + subject, {}, to_bytes(body)}, std::move(expect), soon()));
  }
  Found get(Query query, ReadFrom from = ReadFrom::leader) {
    Found found = run(js().get(name, std::move(query), from, soon()));
    code(found);
    return found;
  }
  /// Returns 0 if there is no such message.
  Sequence sequence(Query query, ReadFrom from = ReadFrom::leader) {
    return get(std::move(query), from).value().value_or(StoredMessage{}).sequence;
  }
  StreamState state() { return run(js().stream_info(name, soon())).value().state; }

  std::string name = "weir-contract";

 private:
  rt::Task<bool> rest(Duration duration) {
    co_await rt::sleep_for(js().client().loop(), duration);
    co_return true;
  }

  std::optional<sim::Fixture> simulated_;
  std::optional<RealClient> real_;
  std::int32_t replicas_ = 1;
  std::deque<testing::ScopedTrace> traces_;
};

}  // namespace weir::nats
