// Brokers that are nothing but a mesh, on a simulated network, for the tests of this layer.
#pragma once

#include <gtest/gtest.h>

#include <list>
#include <map>
#include <string>
#include <vector>

#include "peers/testing/sim_mesh.h"
#include "rt/sim/fabric.h"

namespace weir::peers {

inline BytesChain text(std::string_view words) { return SharedBytes::copy_of(as_bytes(words)); }
inline BytesChain filler(std::size_t bytes) { return text(std::string(bytes, 'x')); }

/// A process with a directory of its own, which learns of `cluster` only when it refreshes.
struct TestBroker final : Directory, Logger {
  TestBroker(rt::sim::SimNode& on, const std::map<Incarnation, Address>& all, std::size_t pool)
      : node(on), cluster(all), links(on, *this, metrics, pool) {}

  Hash128 cluster_tag() const override { return tag; }
  Incarnation self() const override { return id; }
  std::optional<Address> address_of(Incarnation broker) const override {
    const auto found = known.find(broker);
    return found == known.end() ? std::nullopt : std::optional(found->second);
  }
  rt::Task<void> refresh() override {
    ++refreshes;
    const auto read = cluster;
    co_await rt::sleep_for(node.loop(), 30ms);
    known = read;
  }
  void write(LogLevel level, std::string_view event,
             std::initializer_list<LogField> fields) override {
    if (level >= LogLevel::warn) warnings.push_back(format_log_line(event, fields));
  }

  /// Refuses a message that begins with "no", and else echoes it once it is not `parked`.
  rt::Task<Result<BytesChain>> echo(Incarnation from, SharedBytes message) {
    heard.emplace_back(as_text(message.view()).substr(0, 16));
    last_caller = from;
    if (heard.back().starts_with("no")) co_return fail(ErrorCode::internal, "no, thanks");
    const bool parks = heard.back().starts_with("park");
    while (parks && parked) co_await rt::sleep_for(node.loop(), 10ms);
    co_return BytesChain(std::move(message));
  }
  LinkMesh& mesh() { return links.mesh(); }
  std::int64_t links_of(const std::string& direction) {
    return metrics.gauge("weir_peer_links", "", "direction=\"" + direction + "\"").value();
  }
  std::uint64_t sent(const std::string& kind, const std::string& other_zone = "false") {
    const std::string labels = "kind=\"" + kind + "\",other_zone=\"" + other_zone + "\"";
    return metrics.counter("weir_peer_sent_bytes_total", "", labels).value();
  }

  rt::sim::SimNode& node;
  const std::map<Incarnation, Address>& cluster;
  Metrics metrics;
  testing::SimMesh links;
  Incarnation id = node.random().id128<Incarnation>();
  Hash128 tag{1, 2};
  std::map<Incarnation, Address> known;
  int refreshes = 0;
  bool parked = true;
  Incarnation last_caller;
  std::vector<std::string> heard;
  std::vector<std::string> warnings;
};

class MeshFixture : public ::testing::Test {
 protected:
  /// This is "" while the call is under way, then the answer or the name of the error.
  using Outcome = std::string;

  /// Only the new broker knows of the others.
  TestBroker& add(const std::string& host, std::size_t pool_bytes = std::size_t{64} << 20) {
    rt::sim::SimNode& node = world_.start_node({.host = host});
    TestBroker& broker = node.make<TestBroker>(node, cluster_, pool_bytes);
    cluster_[broker.id] = broker.links.address();
    broker.known = cluster_;
    for (const Kind kind : {Kind::offer, Kind::beat, Kind::entry, Kind::region})
      broker.mesh().serve(kind, std::bind_front(&TestBroker::echo, &broker));
    on(broker, [&] { broker.mesh().start(broker); });
    return broker;
  }
  void on(TestBroker& broker, const std::function<void()>& action) {
    broker.node.spawn(perform(action));
    world_.run_for(0s);
  }
  const Outcome& begin(TestBroker& from, const TestBroker& to, BytesChain message,
                       Kind kind = Kind::offer, Duration wait = 1h) {
    Outcome& outcome = outcomes_.emplace_back();
    from.node.spawn(
        keep(from.mesh().call(to.id, kind, std::move(message), from.node.loop().now() + wait),
             &outcome));
    return outcome;
  }
  Outcome end(const Outcome& outcome) {
    world_.run_while([&] { return outcome.empty(); }, 1min);
    return outcome;
  }
  Outcome call(TestBroker& from, const TestBroker& to, std::string_view words = "hi") {
    return end(begin(from, to, text(words)));
  }
  /// Stops the mesh and ends its process, which destroys it.
  void shut_down(TestBroker& broker) {
    rt::sim::SimNode& node = broker.node;
    on(broker, [&] { broker.mesh().stop(); });
    node.spawn(broker.mesh().join());
    ASSERT_TRUE(world_.run_while([&] { return node.running() > 0; }, 2s));
    node.exit();
  }

  std::map<Incarnation, Address> cluster_;
  std::list<Outcome> outcomes_;
  rt::sim::SimWorld world_{7};

 private:
  static rt::Task<void> perform(std::function<void()> action) {
    action();
    co_return;
  }
  static rt::Task<void> keep(rt::Task<Result<SharedBytes>> call, Outcome* outcome) {
    const Result<SharedBytes> answer = co_await std::move(call);
    if (answer) {
      *outcome = as_text(answer->view());
    } else {
      const bool refused = answer.error().is(ErrorCode::precondition);
      *outcome = refused ? answer.error().message : to_string(answer.error().code);
    }
  }
};

}  // namespace weir::peers
