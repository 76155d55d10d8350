// GatewayRig: gateways as simulated processes on one JetStream model.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "api/offsets.h"
#include "commitlog/nats/nats_log.h"
#include "gateway/gateway_engine.h"
#include "nats/sim/fixture_for_test.h"
#include "objstore/nats/nats_store.h"

namespace weir::gateway::testing {

class KeptLog final : public Logger {
 public:
  void write(LogLevel, std::string_view event, std::initializer_list<LogField> fields) override {
    text += format_log_line(event, fields) + "\n";
  }
  std::string text;
};

/// Everything that one gateway process consists of. Its client has the name of its host.
struct Gateway {
  Gateway(rt::sim::SimNode& on, const std::string& host, const Options& options,
          const api::TopicConfigs* configs)
      : node(on),
        client(nats::sim::Fixture::make_client(on, nats::sim::Fixture::client_options(host))),
        log({client, on.random(), logger}, {std::string(kLogStream), options.replicas}),
        store({client, on.random(), logger}, {std::string(kObjectsStream), options.replicas}),
        engine({on.loop(), on.random(), jetstream, jetstream, store, log, cache, logger, metrics,
                configs},
               options) {}

  rt::Task<Result<void>> start(MonoTime deadline) {
    WEIR_CO_TRY(co_await client.connect(deadline));
    WEIR_CO_TRY(co_await log.start(deadline));
    WEIR_CO_TRY(co_await store.start(deadline));
    co_return co_await engine.start(deadline);
  }
  MonoTime soon(Duration wait = 15s) const { return node.mono_now() + wait; }
  const api::TopicInfo* topic(std::string_view name) const { return engine.catalog().topic(name); }
  /// Returns 0 if there is no such topic.
  std::int32_t partitions(std::string_view name) const {
    return topic(name) == nullptr ? 0 : topic(name)->partitions;
  }
  /// Returns what is shown as set on the topic, or "unset".
  std::string config(std::string_view name, std::string_view key) const {
    const std::string* value = topic(name) ? api::find_config(topic(name)->configs, key) : nullptr;
    return value == nullptr ? "unset" : *value;
  }

  rt::sim::SimNode& node;
  KeptLog logger;
  Metrics metrics;
  MemoryPool cache{"cache", 64u << 20};
  nats::Client& client;
  nats::JetStream jetstream{client};
  commitlog::NatsLog log;
  objstore::NatsStore store;
  GatewayEngine engine;
};

/// The fixture's own client plays the NATS tools and the old gateways.
struct GatewayRig : nats::sim::Fixture {
  using Fixture::Fixture;

  Gateway& start(const std::string& host, Options options = {},
                 const api::TopicConfigs* configs = nullptr) {
    options.cluster.endpoints.push_back({"PLAINTEXT", "plaintext", host, 9092});
    rt::sim::SimNode& on = world.start_node({.host = host});
    auto& gateway = on.make<Gateway>(on, host, options, configs);
    const Result<void> started = run(on, gateway.start(gateway.soon(60s)));
    EXPECT_TRUE(started) << started.error().message;
    return gateway;
  }

  /// Begins a task. Its result is there once the world has run for long enough.
  template <class T>
  std::shared_ptr<std::optional<T>> begin(Gateway& gateway, rt::Task<T> task) {
    auto result = std::make_shared<std::optional<T>>();
    gateway.node.spawn(deliver(std::move(task), result));
    return result;
  }

  /// Describes a stream of an old gateway from before retention, with the older subject.
  static nats::StreamConfig old_stream(const std::string& topic, int partition) {
    const std::string number = std::to_string(partition);
    return {.name = "kafka-" + topic + "-" + number, .subjects = {"kafka." + topic + "." + number}};
  }
  void create_old(const std::string& topic, int from, int to) {
    for (int partition = from; partition < to; ++partition)
      EXPECT_TRUE(run(jetstream.create_stream(old_stream(topic, partition), soon())));
  }
  std::vector<std::string> partition_streams() const {
    std::vector<std::string> names = model.stream_names();
    std::erase_if(names, [](const std::string& name) { return !name.starts_with("kafka-"); });
    return names;
  }

  api::CreateTopicOutcome create(Gateway& at, api::NewTopic topic) {
    return run(at.node, at.engine.create_topics({std::move(topic)}, at.soon())).front();
  }
  api::Outcome remove(Gateway& at, TopicId id) {
    return run(at.node, at.engine.delete_topics({id}, at.soon())).front();
  }
  /// Passes a barrier about the topic, as a request does that names it.
  const api::TopicInfo* ask(Gateway& at, const std::string& topic) {
    EXPECT_TRUE(run(at.node, at.engine.barrier(at.soon(), {{.name = topic}})));
    return at.topic(topic);
  }

 private:
  /// The task may outlive the test's interest in its result.
  template <class T>
  static rt::Task<void> deliver(rt::Task<T> task, std::shared_ptr<std::optional<T>> result) {
    result->emplace(co_await std::move(task));
  }
};

}  // namespace weir::gateway::testing
