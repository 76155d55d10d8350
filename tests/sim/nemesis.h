// Nemesis: what goes wrong, and when. One fault after another, many of them overlapping, until
// there were enough; then it mends everything.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tests/sim/cluster.h"

namespace weir::sim {

class Nemesis {
 public:
  explicit Nemesis(Cluster& cluster) : cluster_(cluster), random_(cluster.world().random()) {}

  /// Hosts of clients that reach brokers over the simulated network.
  void add_client_host(std::string host) { client_hosts_.push_back(std::move(host)); }

  /// Injects the next fault. Returns how long to wait before the next one.
  Duration strike();
  /// Like `strike`, with faults that outlast real deadlines and sessions.
  Duration strike_slowly();
  /// Hits a broker while it works on a request that a client is sending now.
  void ambush_request(std::size_t broker);
  /// Tells whether a stranger's connection to a peer port is still open.
  bool strangers_wait() const { return strangers_ && strangers_->running() > 0; }
  /// Mends everything: brokers run, nothing is cut, the weather is fair.
  void mend();
  std::uint64_t faults() const { return faults_; }
  const std::map<std::string, std::uint64_t>& by_kind() const { return by_kind_; }

 private:
  void note(const char* what, std::uint64_t value = 0);
  std::size_t any_broker() { return random_.below(cluster_.size()); }
  void kill_one(std::size_t broker);
  void kill_all();
  void pause_one(std::size_t broker, Duration time_max);
  void restart_first();
  void stop_one(std::size_t broker);
  void power_loss();
  void partition(std::size_t broker);
  void vanish_one(std::size_t broker);
  void bad_network(const std::string& caller, const std::string& broker);
  void clock_jump();
  void bad_weather();
  void long_bad_weather();
  void bad_disk();
  void full_disk();
  /// Injects a fault between brokers that have links.
  Duration strike_peers();
  /// Injects a fault of JetStream or of the way there, or, among gateways, of one of them.
  Duration strike_nats();
  void bad_nats();
  void bad_link();
  void split_brokers();
  void silence(std::size_t from, std::size_t to, Duration time);
  void lay_ambush();
  void hit(std::size_t broker);
  void bad_messages();
  void cut_off_store(std::size_t broker, Duration time_max);
  void send_strangers();
  /// Starts the broker after a delay, unless it runs by then.
  void start_later(std::size_t broker, Duration after);
  void clear_weather_after(Duration time);

  Cluster& cluster_;
  rt::Random& random_;
  std::vector<std::string> client_hosts_;
  rt::sim::SimNode* strangers_ = nullptr;
  /// Bad weather of one kind ends when its turn is still the newest.
  std::uint64_t weather_turn_ = 0;
  std::uint64_t faults_ = 0;
  bool mended_ = false;
  std::map<std::string, std::uint64_t> by_kind_;
};

}  // namespace weir::sim
