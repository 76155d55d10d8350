// ZoneFixture: brokers in zones that read what a broker of another zone wrote, and a store that
// counts their reads.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <map>

#include "commitlog/object_log.h"
#include "engine/fetch/region_message.h"
#include "engine/testing/cluster_fixture.h"
#include "objstore/decorator_impl.h"

namespace weir::engine::testing {

/// Counts the reads of each object that found it. They take 30 ms, so that they overlap.
class ReadCountingStore final : public objstore::Decorator<ReadCountingStore> {
 public:
  ReadCountingStore(objstore::ObjectStore& inner, rt::Loop& loop, std::map<std::string, int>& reads)
      : Decorator(inner), loop_(loop), reads_(reads) {}

  template <class T>
  rt::Task<Result<T>> around(objstore::Request request) {
    const bool reads =
        request.verb == objstore::Verb::get || request.verb == objstore::Verb::get_range;
    const std::string name(request.name);
    if (reads) co_await rt::sleep_for(loop_, 30ms);
    auto result = co_await objstore::send<T>(inner(), std::move(request));
    if (reads && result) ++reads_[name];
    co_return result;
  }

 private:
  rt::Loop& loop_;
  std::map<std::string, int>& reads_;
};

class ZoneFixture : public ClusterFixture {
 protected:
  static constexpr int kPartitions = 12;
  static constexpr int kSegments = 10;
  using Hosts = std::vector<std::string>;

  static Options options_in(const std::string& host, std::optional<std::string> zone) {
    Options options = linked(quick_options(host));
    options.zone = std::move(zone);
    options.inline_bytes = 0;
    options.maintenance.enabled = false;
    return options;
  }
  void add(const std::string& host, Options options, std::size_t cache_bytes = 64u << 20) {
    rt::sim::SimNode& on = world_.start_node({.host = host});
    auto& store = on.make<ReadCountingStore>(store_, on.loop(), reads_);
    auto& log = on.make<commitlog::ObjectLog>(store, on.random());
    EngineNode& engine =
        on.make<EngineNode>(on, SharedStores{store, log}, std::move(options), cache_bytes);
    ASSERT_TRUE(get(on, engine->start(soon(host))));
    engines_[host] = &engine;
  }
  void add_zone(const Hosts& hosts, const std::optional<std::string>& zone = "here",
                std::size_t cache_bytes = 64u << 20) {
    for (const std::string& host : hosts) add(host, options_in(host, zone), cache_bytes);
  }
  void add_writer(std::size_t inline_bytes = 0, api::ConfigMap configs = {}) {
    Options options = options_in("writer", "there");
    options.inline_bytes = inline_bytes;
    add("writer", options);
    topic_ = get(node("writer"), at("writer")->create_topics(
                                     {{"t", kPartitions, 1, std::move(configs)}}, soon("writer")))
                 .front()
                 .id;
  }
  EngineNode& at(const std::string& host) { return *engines_.at(host); }
  std::uint64_t metric(const std::string& host, std::string_view name,
                       std::string_view labels = {}) {
    return at(host).metrics().counter(name, "", labels).value();
  }
  std::uint64_t fallbacks(const std::string& host, const std::string& reason) {
    return metric(host, "weir_zone_fallbacks_total", "reason=\"" + reason + "\"");
  }

  std::string value_of(int partition, int offset) const {
    return std::to_string(partition) + "/" + std::to_string(offset) + std::string(padding_, 'x');
  }
  /// Writes objects that have one record of each partition, and lets all brokers learn of them.
  void write(int objects = kSegments) {
    for (int i = 0; i < objects; ++i, ++written_) {
      std::vector<api::ProduceItem> items;
      items.reserve(kPartitions);
      for (int p = 0; p < kPartitions; ++p)
        items.push_back(batch_of({topic_, PartitionIndex(p)}, {value_of(p, written_)}));
      for (const auto& done :
           get(node("writer"), at("writer")->produce(std::move(items), soon("writer"))))
        ASSERT_TRUE(done.ok());
    }
    world_.run_for(6s);
    reads_.clear();
  }
  /// Begins to read all records of a partition, and compares them with what was written.
  void begin_reading(const std::string& host, int partition) {
    ++readers_;
    node(host).spawn(read_partition(at(host), partition));
  }
  void finish_reading() {
    ASSERT_TRUE(world_.run_while([&] { return readers_ > 0; }, 60s));
  }
  /// The hosts share the partitions, and read them all at once.
  void read_all(const Hosts& hosts) {
    for (int p = 0; p < kPartitions; ++p)
      begin_reading(hosts[static_cast<std::size_t>(p) % hosts.size()], p);
    finish_reading();
  }
  int reads_of(std::string_view prefix) const {
    int sum = 0;
    for (const auto& [name, count] : reads_) sum += name.starts_with(prefix) ? count : 0;
    return sum;
  }
  int segment_reads() const { return reads_of("data/"); }

  Result<SharedBytes> ask(const std::string& from, const std::string& to, BytesChain message) {
    return get(node(from), at(from).mesh()->call(incarnation_of(to), peers::Kind::region,
                                                 std::move(message), soon(from)));
  }
  using Change = std::function<BytesChain(StoredRegion)>;
  /// From now on the host gets the true answer from the writer, and passes on a changed one.
  void make_it_answer(const std::string& host, Change change, Duration delay = 0ms) {
    at(host).mesh()->serve(peers::Kind::region, [=, this](Incarnation, SharedBytes question) {
      return relay(at(host), std::move(question), change, delay);
    });
  }

  TopicId topic_;
  std::size_t padding_ = 600;
  int written_ = 0;
  std::map<std::string, int> reads_;

 private:
  Incarnation incarnation_of(const std::string& host) {
    for (const api::BrokerInfo& broker : at(host)->catalog().brokers())
      if (broker.endpoints.front().host == host) return broker.incarnation;
    ADD_FAILURE() << host << " is not registered";
    return {};
  }
  rt::Task<Result<BytesChain>> relay(EngineNode& engine, SharedBytes question, Change change,
                                     Duration delay) {
    co_await rt::sleep_for(engine->loop(), delay);
    const auto answer = co_await engine.mesh()->call(incarnation_of("writer"), peers::Kind::region,
                                                     question, engine->loop().now() + 10s);
    if (!answer) co_return std::unexpected(answer.error());
    co_return change(decode_region_answer(*answer).value());
  }
  rt::Task<void> read_partition(EngineNode& engine, int partition) {
    std::vector<std::string> values;
    std::vector<std::int64_t> offsets;
    while (std::ssize(values) < written_) {
      api::FetchOptions options;
      options.bytes_max = 4u << 20;
      options.deadline = engine->loop().now() + 1s;
      const api::FetchItem item{
          {topic_, PartitionIndex(partition)}, Offset(std::ssize(values)), 4u << 20};
      const auto got = co_await engine->fetch({item}, options, nullptr);
      EXPECT_TRUE(got.front().ok());
      if (!got.front().ok()) break;
      for (std::string& value : values_of(got.front().records, &offsets))
        values.push_back(std::move(value));
    }
    for (std::size_t i = 0; i < values.size(); ++i) {
      EXPECT_TRUE(values[i] == value_of(partition, static_cast<int>(i))) << partition << "/" << i;
      EXPECT_EQ(offsets[i], static_cast<std::int64_t>(i));
    }
    --readers_;
  }

  std::map<std::string, EngineNode*> engines_;
  int readers_ = 0;
};

}  // namespace weir::engine::testing
