// SteeredCluster: brokers whose ways to the log and to the store a test slows, holds or breaks.
#pragma once

#include <deque>
#include <functional>
#include <random>

#include "commitlog/forwarding_log_for_test.h"
#include "engine/testing/cluster_fixture.h"
#include "objstore/decorator_impl.h"

namespace weir::engine::testing {

class SteeredLog final : public commitlog::ForwardingLog {
 public:
  SteeredLog(commitlog::CommitLog& inner, rt::Loop& loop) : ForwardingLog(inner), loop_(loop) {}
  rt::Task<Result<commitlog::CreateOutcome>> create(Position at, BytesChain entry) override {
    co_await rt::sleep_for(loop_, create_takes);
    if (creates_unclear) co_return commitlog::CreateOutcome::unknown;
    if (seems_to_end) co_return fail(ErrorCode::precondition, "it lies beyond the tail");
    if (entry.size() > bytes_max) {
      if (refused_creates_land) std::ignore = co_await inner_.create(at, std::move(entry));
      co_return fail(above_bytes_max, "it does not fit");
    }
    while (hold && permits == 0) co_await rt::sleep_for(loop_, 10ms);
    if (hold) --permits;
    if (on_create) on_create(entry);
    co_return co_await inner_.create(at, std::move(entry));
  }
  rt::Task<Result<std::optional<SharedBytes>>> read(Position at) override {
    co_await rt::sleep_for(loop_, read_takes);
    if (reads_fail) co_return fail(ErrorCode::unavailable, "503");
    if (shows_nothing || (seems_to_end && at >= *seems_to_end)) co_return std::nullopt;
    co_return co_await inner_.read(at);
  }
  rt::Task<Result<Position>> read_floor() override {
    if (floor_takes > 0ms) co_await rt::sleep_for(loop_, floor_takes);
    co_return co_await inner_.read_floor();
  }
  bool guards_floor() const override { return local; }
  bool reads_one_by_one() const override { return one_by_one; }
  bool absence_is_proof() const override { return !replicated; }
  std::size_t entry_bytes_max() const override { return largest_entry; }
  std::string describe() const override { return "steered log"; }

  Duration create_takes = 5ms;
  Duration read_takes = 5ms;
  Duration floor_takes = 0ms;
  bool local = false;
  bool one_by_one = false;
  bool replicated = false;
  /// A replica that is cut off answers: it has no entry from here on, and takes none.
  std::optional<Position> seems_to_end;
  std::size_t largest_entry = commitlog::kEntryBytesMax;
  bool refused_creates_land = false;
  bool creates_unclear = false;
  bool reads_fail = false;
  bool shows_nothing = false;
  std::size_t bytes_max = SIZE_MAX;
  ErrorCode above_bytes_max = ErrorCode::out_of_space;
  /// Creates wait before they are applied; each permit lets one go on.
  bool hold = false;
  int permits = 0;
  std::function<void(const BytesChain&)> on_create;

 private:
  rt::Loop& loop_;
};

class SteeredStore final : public objstore::Decorator<SteeredStore> {
 public:
  SteeredStore(objstore::ObjectStore& inner, rt::Loop& loop) : Decorator(inner), loop_(loop) {}
  template <class T>
  rt::Task<Result<T>> around(objstore::Request request) {
    if (request.name.starts_with("data/")) {
      if (request.verb == objstore::Verb::put) {
        ++uploads;
        if (on_upload) on_upload(request.body);
      }
      co_await rt::sleep_for(loop_, data_takes);
    }
    co_return co_await objstore::send<T>(inner(), std::move(request));
  }

  /// The time of each request about segments.
  Duration data_takes = 5ms;
  int uploads = 0;
  std::function<void(const BytesChain&)> on_upload;

 private:
  rt::Loop& loop_;
};

struct SteeredBroker {
  SteeredBroker(rt::sim::SimNode& node, SharedStores stores, Options options)
      : host(options.endpoints.front().host),
        log(stores.log, node.loop()),
        store(stores.store, node.loop()),
        engine(node, {store, log}, std::move(options)) {}
  ClusterEngine* operator->() { return &*engine; }
  Incarnation incarnation() { return engine->proposer().incarnation(); }

  std::string host;
  SteeredLog log;
  SteeredStore store;
  EngineNode engine;
};

/// Bytes that do not compress.
inline std::string noise(std::size_t bytes) {
  std::vector<std::uint64_t> words(bytes / 8);
  std::mt19937_64 random(bytes);
  for (std::uint64_t& word : words) word = random();
  return std::string(as_text(std::as_bytes(std::span(words))));
}

class SteeredCluster : public ClusterFixture {
 protected:
  using Answer = std::optional<std::vector<api::ProduceOutcome>>;

  SteeredBroker& make(Options options) {
    rt::sim::SimNode& made = world_.start_node({.host = options.endpoints.front().host});
    return made.make<SteeredBroker>(made, SharedStores{store_, log_}, std::move(options));
  }
  SteeredBroker& steered(Options options) {
    SteeredBroker& broker = make(std::move(options));
    EXPECT_TRUE(get(node(broker.host), broker->start(soon(broker.host))).has_value());
    return broker;
  }
  api::PartitionRef topic(SteeredBroker& broker) {
    return {create_topic(broker.host, broker.engine, "t"), PartitionIndex(0)};
  }
  /// Begins `task`; `result` outlives it.
  template <class T>
  void begin(SteeredBroker& broker, rt::Task<T> task, std::optional<T>& result) {
    node(broker.host).spawn([](rt::Task<T> inner, std::optional<T>* out) -> rt::Task<void> {
      out->emplace(co_await std::move(inner));
    }(std::move(task), &result));
  }
  /// Produces one record without waiting for the answer.
  Answer& send(SteeredBroker& broker, api::PartitionRef at, const std::string& value,
               Duration patience = 300s) {
    Answer& answer = answers_.emplace_back();
    begin(broker, broker->produce({batch_of(at, {value})}, broker->loop().now() + patience),
          answer);
    return answer;
  }
  static bool acknowledged(const Answer& answer) { return answer && answer->front().ok(); }
  bool writes(SteeredBroker& broker, api::PartitionRef at, const std::string& value = "x") {
    return produce(broker.host, broker.engine, batch_of(at, {value})).ok();
  }
  BytesChain records(SteeredBroker& broker, api::PartitionRef at) {
    EXPECT_TRUE(get(node(broker.host), broker->barrier(soon(broker.host))).has_value());
    return fetch(broker.host, broker.engine, at, Offset(0)).records;
  }
  /// Until the broker has begun to register anew.
  void await_expiry(SteeredBroker& broker) {
    const Incarnation before = broker.incarnation();
    ASSERT_TRUE(world_.run_while([&] { return broker.incarnation() == before; }, 60s));
  }

 private:
  std::deque<Answer> answers_;
};

}  // namespace weir::engine::testing
