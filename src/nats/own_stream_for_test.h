// For tests only: clients of a log or a store in a stream, on the model or on real servers.
//
//   WEIR_TEST_NATS_URL        nats://host:port, or several; if unset, real servers are left out
//   WEIR_TEST_NATS_REPLICAS   the replicas of the streams there; 1 if unset
//
// `Runner` is objstore::TaskRunner and `Thread` is objstore::DiskRunner, which this layer cannot
// name. A `Driver` is made from a client, a random source, a logger and an OwnStream.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <deque>
#include <string>
#include <vector>

#include "nats/own_stream.h"
#include "nats/sim/fixture_for_test.h"
#include "rt/asio/network.h"
#include "rt/asio/random.h"

namespace weir::nats::sim {

class EventList final : public Logger {
 public:
  void write(LogLevel, std::string_view event, std::initializer_list<LogField>) override {
    events.emplace_back(event);
  }
  std::vector<std::string> events;
};

template <class Runner, class Driver>
class OnModel final : public Runner {
 public:
  explicit OnModel(ModelOptions options) : fixture(options) {}

  rt::Loop& loop() override { return fixture.node.loop(); }
  void run(std::vector<rt::Task<void>> tasks) override {
    for (rt::Task<void>& task : tasks) fixture.node.spawn(std::move(task));
    ASSERT_TRUE(fixture.world.run_while([&] { return fixture.node.running() != 0; }, 1h));
  }
  /// Makes a driver with a connection of its own, and does not start it.
  Driver& make(OwnStream stream) {
    Client& client = Fixture::make_client(fixture.node);
    ENSURE(fixture.run(client.connect(fixture.soon())).has_value());
    return fixture.node.make<Driver>(typename Driver::Parts{client, fixture.node.random(), logger},
                                     std::move(stream));
  }
  Driver& start(OwnStream stream) {
    Driver& driver = make(std::move(stream));
    const Result<void> started = fixture.run(driver.start(fixture.soon()));
    EXPECT_TRUE(started) << describe(started.error());
    return driver;
  }

  EventList logger;
  Fixture fixture;
};

inline std::string real_servers() {
  const char* urls = std::getenv("WEIR_TEST_NATS_URL");
  return urls != nullptr ? urls : "";
}

/// Drivers that start at the same moment on a stream that nobody else uses. It is deleted with
/// them.
template <class Thread, class Driver>
class OnServers {
 public:
  explicit OnServers(std::size_t count) {
    const char* replicas = std::getenv("WEIR_TEST_NATS_REPLICAS");
    stream_ = {.name = "weir-test-" + std::to_string(random_.next()),
               .replicas = replicas != nullptr ? std::atoi(replicas) : 1};
    std::vector<rt::Task<void>> tasks;
    tasks.reserve(count);
    while (tasks.size() < count) tasks.push_back(add());
    thread.run(std::move(tasks));
  }
  ~OnServers() {
    std::vector<rt::Task<void>> tasks;
    tasks.push_back(stop());
    thread.run(std::move(tasks));
  }

  Thread thread{"nats"};
  std::deque<Driver> drivers;

 private:
  rt::Task<void> add() {
    const MonoTime deadline = thread.loop().now() + 60s;
    Client& client = clients_.emplace_back(ClientContext{thread.loop(), network_, random_, logger_},
                                           ClientOptions{parse_urls(real_servers()).value()});
    Driver& driver =
        drivers.emplace_back(typename Driver::Parts{client, random_, logger_}, stream_);
    Result<void> started = co_await client.connect(deadline);
    if (started) started = co_await driver.start(deadline);
    EXPECT_TRUE(started) << describe(started.error());
  }
  rt::Task<void> stop() {
    const JetStream jetstream(clients_.front());
    EXPECT_TRUE(co_await jetstream.delete_stream(stream_.name, thread.loop().now() + 60s));
    drivers.clear();
    for (Client& client : clients_) co_await client.stop();
    clients_.clear();
  }

  rt::asio::AsioNetwork network_{thread.workers()};
  rt::asio::SystemRandom random_;
  NullLogger logger_;
  OwnStream stream_;
  std::deque<Client> clients_;
};

}  // namespace weir::nats::sim
