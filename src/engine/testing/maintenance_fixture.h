// MaintenanceFixture: brokers with the intervals of a directory store or of a bucket, their log in
// objects, over a store that a test can watch and hinder.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <type_traits>

#include "commitlog/object_log.h"
#include "engine/segment/segment.h"
#include "engine/testing/cluster_fixture.h"
#include "objstore/decorator_impl.h"

namespace weir::engine::testing {

struct StoreScript {
  /// Sees each request first, may change it, and says how long it takes.
  std::function<Duration(objstore::Request&)> before = [](objstore::Request&) { return 0ms; };
  /// Objects that cannot be deleted.
  std::function<bool(const std::string&)> is_locked = [](const std::string&) { return false; };
};

class WatchedStore final : public objstore::Decorator<WatchedStore> {
 public:
  WatchedStore(ObjectStore& inner, rt::Loop& loop, const StoreScript& script)
      : Decorator(inner), loop_(loop), script_(script) {}

  template <class T>
  rt::Task<Result<T>> around(objstore::Request request) {
    if (const Duration takes = script_.before(request); takes > 0ms)
      co_await rt::sleep_for(loop_, takes);
    RemoveFailures refused;
    for (const std::string& name : request.names)
      if (script_.is_locked(name))
        refused.emplace_back(name, Error{ErrorCode::configuration, "AccessDenied"});
    std::erase_if(request.names, script_.is_locked);
    auto answer = co_await objstore::send<T>(inner(), std::move(request));
    if constexpr (std::is_same_v<T, RemoveFailures>) co_return refused;
    co_return answer;
  }

 private:
  rt::Loop& loop_;
  const StoreScript& script_;
};

/// Requests go to broker "a" unless a host is named.
class MaintenanceFixture : public ClusterFixture {
 protected:
  MaintenanceFixture() {
    world_.start_node({.host = "observer"});
    rules().horizon_interval = rules().deletion_delay = rules().merge_interval = 10s;
    rules().merge_before_compaction = false;
    rules().log_grace = 0s;
    rules().compaction_dirty_bytes_min = 1;
  }
  MaintenanceOptions& rules() { return options_.maintenance; }

  /// Kills the broker of this host, if there is one, and starts another.
  EngineNode& begin(const std::string& host = "a", Duration wall_skew = 0ms) {
    if (world_.node(host) != nullptr) node(host).kill();
    rt::sim::SimNode& n = world_.start_node({.host = host, .wall_skew = wall_skew});
    auto& store = n.make<WatchedStore>(store_, n.loop(), script_);
    auto& log = n.make<commitlog::ObjectLog>(store, n.random());
    options_.endpoints = quick_options(host).endpoints;
    EngineNode& engine = n.make<EngineNode>(n, SharedStores{store, log}, options_);
    auto started = get(n, engine->start(n.loop().now() + 10s));
    EXPECT_TRUE(started.has_value()) << (started ? "" : started.error().message);
    brokers_[host] = &engine;
    return engine;
  }
  EngineNode& a() { return *brokers_.at("a"); }
  const state::State& state() { return a()->follower().state(); }
  std::int64_t true_time() { return node("observer").loop().wall_now().value; }

  api::PartitionRef make_topic(const std::string& name,
                               decltype(api::NewTopic::configs) configs = {}) {
    std::vector<api::NewTopic> topics{{name, 1, 1, std::move(configs)}};
    auto made = get(node("a"), a()->create_topics(std::move(topics), soon("a")));
    EXPECT_TRUE(made.front().ok());
    return {made.front().id, PartitionIndex(0)};
  }
  void delete_topic(api::PartitionRef at) {
    EXPECT_TRUE(get(node("a"), a()->delete_topics({at.topic}, soon("a"))).front().ok());
  }
  /// Sets a broker config for the whole cluster.
  void set_default(const std::string& host, const char* key, std::string value) {
    api::AlterConfig change;
    change.resource = api::ConfigResource::broker;
    change.changes.emplace_back(key, std::move(value));
    EXPECT_TRUE(
        get(node(host), (*brokers_.at(host))->alter_configs({change}, soon(host))).front().ok());
  }
  struct Record {
    std::string key = "k";
    std::string value = "v";
    /// Without a timestamp, records get the true time.
    std::optional<std::int64_t> timestamp = {};
  };
  Buffer batch(const std::vector<Record>& records) {
    record::BatchBuilder builder({});
    for (const Record& one : records)
      builder.append({.timestamp = WallMillis(one.timestamp.value_or(true_time())),
                      .key = as_bytes(one.key),
                      .value = as_bytes(one.value)});
    return std::move(builder).finish().value();
  }
  void write_batch(api::PartitionRef at, Buffer bytes) {
    api::ProduceItem item;
    item.at = at;
    item.batch = std::move(bytes);
    item.info =
        record::validate_batch(item.batch.view(), {.timestamps = {.after_max_ms = INT64_MAX}})
            .value();
    EXPECT_TRUE(produce("a", a(), std::move(item)).ok());
  }
  void write(api::PartitionRef at, const Record& one, int times = 1) {
    for (int i = 0; i < times; ++i) write_batch(at, batch({one}));
  }
  std::vector<std::string> read(api::PartitionRef at) {
    return values_of(fetch("a", a(), at, state().partition(at)->start, 32u << 20).records);
  }

  /// Returns the size of each object under `prefix`, by name.
  std::map<std::string, std::uint64_t> objects(const std::string& prefix) {
    std::map<std::string, std::uint64_t> found;
    std::string next;
    do {
      auto page = get(node("observer"), store_.list(prefix, next)).value();
      for (const objstore::ObjectInfo& object : page.objects) found[object.name] = object.size;
      next = page.next;
    } while (!next.empty());
    return found;
  }
  std::string text_of(const std::string& name) {
    return std::string(
        as_text(get(node("observer"), store_.get(name)).value_or(SharedBytes()).view()));
  }
  void put(const std::string& name, const std::string& text) {
    EXPECT_TRUE(
        get(node("observer"), store_.put(name, BytesChain(SharedBytes::copy_of(as_bytes(text)))))
            .has_value());
  }
  bool store_holds(const std::string& text) {
    return std::ranges::any_of(
        objects(""), [&](const auto& object) { return text_of(object.first).contains(text); });
  }
  std::uint64_t counted(const char* name) { return a().metrics().counter(name, "").value(); }
  std::int64_t gauge(const char* name, const std::string& host = "a") {
    return brokers_.at(host)->metrics().gauge(name, "").value();
  }

  Options options_;
  StoreScript script_;

 private:
  std::map<std::string, EngineNode*> brokers_;
};

inline bool is_upload(const objstore::Request& request, std::string_view prefix) {
  return objstore::is_put(request.verb) && request.name.starts_with(prefix);
}

}  // namespace weir::engine::testing
