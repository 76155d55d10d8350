// NatsCluster: the JetStream servers of a run, as one model behind one address.
//
// It draws what kind of servers they are, decides the fate of each request, and counts what it sees
// on the wire. The counts therefore do not depend on what a gateway believes of itself.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "nats/sim/server.h"
#include "rt/sim/node.h"
#include "tests/sim/cluster.h"
#include "tests/sim/gateway/counts.h"

namespace weir::sim {

/// The name is spelled out here, so that the simulation notices if the gateway changes it.
std::string partition_stream(std::string_view topic, std::int32_t partition);

/// What goes wrong with requests at present. Rates are per million.
struct NatsWeather {
  std::uint32_t request_lost_ppm = 0;
  std::uint32_t answer_lost_ppm = 0;
  std::uint32_t no_responders_ppm = 0;
  std::uint32_t disconnect_ppm = 0;
  std::uint32_t request_late_ppm = 0;
  std::uint32_t answer_late_ppm = 0;
  Duration late_max{};
};

class NatsCluster {
 public:
  static constexpr const char* kHost = "nats";
  /// No request is applied later than this, and no leader stays cut off for longer.
  static constexpr Duration kLateMax = 10s;

  NatsCluster(rt::sim::SimWorld& world, const ClusterOptions& options);

  nats::sim::Model& model() { return model_; }
  nats::sim::Server& server() { return server_; }
  std::int32_t replicas() { return model_.options().servers; }
  /// Whether old gateways, and programs that know nothing of Kafka, write to the streams too.
  bool has_old_gateways() const { return old_gateways_; }
  bool has_foreigners() const { return foreigners_; }
  std::string describe();
  /// Makes a client that is not connected yet. It belongs to the process `node`.
  static std::unique_ptr<nats::Client> make_client(rt::sim::SimNode& node, Logger& logger);

  NatsWeather& weather() { return weather_; }
  void restart(Duration downtime);
  /// The name "" stands for all streams.
  void cut_off_leader(const std::string& stream, Duration time);
  /// Whether a leader that was cut off may have answered for the stream since then.
  bool was_cut_off(const std::string& stream, MonoTime since) const;
  void fill_store() {
    was_full_ = true;
    model_.set_full(true);
  }
  bool was_full() const { return was_full_; }
  /// Slows down the replicas, if there are any.
  void set_lag(Duration lag);
  /// Ends all faults that do not end by themselves.
  void mend();
  /// Stores a message that is no batch, perhaps deletes it again, or leaves sequences unused.
  void intrude(const std::string& stream);

  /// A stream that has dropped a message for its size is above its limit by this measure.
  std::uint64_t bytes_with_one_more(const std::string& stream);
  Counts& counts() { return counts_; }

 private:
  nats::sim::Fate judge(const nats::Message& request);
  nats::sim::Fate draw_fate();
  void count(const nats::Message& request);
  void see_append(const std::string& stream, const nats::Message& request);
  void plant_canary(const std::string& stream, const nats::Message& request);

  rt::sim::SimWorld& world_;
  rt::Random& random_;
  Canary canary_;
  bool gateways_;
  bool old_gateways_ = false;
  bool foreigners_ = false;
  rt::sim::SimNode& node_;
  nats::sim::Model& model_;
  nats::sim::Server& server_;
  Duration commit_delay_{};
  NatsWeather weather_;
  bool mended_ = false;
  bool was_full_ = false;
  MonoTime down_until_{};
  std::map<std::string, MonoTime> cut_off_until_;
  struct Appends {
    std::uint64_t bytes_max = 0;
    /// An append that is sent again has a nonce that was seen before.
    std::set<std::string, std::less<>> nonces;
  };
  std::map<std::string, Appends> appends_;
  Counts counts_;
};

}  // namespace weir::sim
