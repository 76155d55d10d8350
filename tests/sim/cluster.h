// Cluster: the brokers of a simulation, the storage they share, and the network between them and
// the clients.
//
// A broker process is an engine with its own view of the storage. It may be killed at any instant
// and is started again by the nemesis, or after a while by itself when its start fails. Two kinds
// of storage: in memory, behind weather (and with `s3` behind the real driver), or files on one
// simulated machine, whose faults are those of the disk. A model of JetStream may hold the log, or
// everything; in that case the brokers are gateways.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "commitlog/memory_log.h"
#include "engine/cluster_engine.h"
#include "objstore/memory_store.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"
#include "tests/sim/canary.h"
#include "tests/sim/faulty_mesh.h"
#include "tests/sim/s3_bucket.h"
#include "tests/sim/teamwork.h"
#include "tests/sim/transactions/tally.h"
#include "tests/sim/weather.h"

namespace weir::sim {

enum class Backend : std::uint8_t { memory_log, object_log, files, s3, jetstream_log, gateway };
std::string_view to_string(Backend backend);

struct ClusterOptions {
  std::size_t brokers = 2;
  /// The brokers are dealt to so many zones in turn.
  std::size_t zones = 0;
  /// The brokers call each other.
  bool links = false;
  Backend backend = Backend::memory_log;
  engine::Options engine;
  std::size_t cache_bytes = 1u << 20;
  bool witness = false;
  Canary canary = Canary::none;
  /// Only the first broker's clock jumps, by a year.
  bool one_wrong_clock = false;
  /// By so much the first broker's clock is wrong at every other start.
  Duration start_clock_error{};
  /// A process is killed at this age, and another one started.
  std::optional<Duration> life;
  /// The cluster begins at feature level 1, and is raised while it runs.
  bool raises_level = false;
  Weather fair_weather;
  S3Bucket::Flaws flaws;
  /// How long readers rest between requests at most, and a broker between two starts that fail.
  Duration rest_max{};
  /// Brokers listen for Kafka clients.
  bool servers = false;
  /// Log lines of the brokers go to stderr.
  bool verbose = false;
};

/// What waits for an answer of one broker process.
class Waiting {
 public:
  virtual ~Waiting() = default;
  virtual void fail_with(Error error) = 0;
};

class NatsCluster;
class Process;

class Cluster {
 public:
  Cluster(rt::sim::SimWorld& world, Checker& checker, ClusterOptions options);
  ~Cluster();

  const ClusterOptions& options() const { return options_; }
  rt::sim::SimWorld& world() { return world_; }
  Checker& checker() { return checker_; }
  Weather& weather() { return weather_; }
  void clear_weather() { weather_ = options_.fair_weather; }
  MessageWeather& messages() { return messages_; }
  /// These sum up all processes so far, the dead ones too.
  Teamwork teamwork() const;
  Tally tally() const;
  S3Bucket& bucket() { return bucket_; }
  /// This is null unless the back end is one of the two on JetStream.
  NatsCluster* nats() { return nats_.get(); }
  bool has_gateways() const { return options_.backend == Backend::gateway; }
  /// Adds an event to the trace, and to the log lines.
  void note(const char* what, std::uint64_t value);
  CanaryAnswers& answers() { return answers_; }
  std::size_t size() const { return brokers_.size(); }
  /// Where the files are; only with Backend::files.
  static constexpr const char* kMachine = "machine";
  static constexpr std::uint16_t kPort = 9092;
  const std::string& host(std::size_t broker) const { return brokers_[broker].host; }

  // The functions below start and end broker processes.
  void start(std::size_t broker);
  void kill(std::size_t broker);
  /// As `kill`, but nobody hears of it.
  void vanish(std::size_t broker);
  /// Stops a broker cleanly, or kills it if that takes longer than `bound`.
  void stop(std::size_t broker, Duration bound);
  void pause(std::size_t broker);
  void resume(std::size_t broker);
  void lose_power();
  bool alive(std::size_t broker) const { return brokers_[broker].node != nullptr; }
  bool paused(std::size_t broker) const;
  rt::sim::SimNode* node(std::size_t broker) { return brokers_[broker].node; }
  /// The engine, once it serves; else null.
  api::Engine* serving_engine(std::size_t broker);
  /// The same with all its parts, unless the broker is a gateway.
  engine::ClusterEngine* serving(std::size_t broker);
  bool all_ready();
  std::optional<Error> start_failure(std::size_t broker) const;
  /// Brokers that fail to start, or whose life is over, are started again.
  void revive();
  /// Lasts as long as the broker's process.
  void jump_clock(std::size_t broker, Duration by);
  /// Ends `start_clock_error`, in a running broker too, and undoes jumps that left a clock behind.
  void set_clocks_right();
  /// Whether the broker's clock is behind, and the log may keep no mark of the right time.
  bool is_behind_unnoticed(std::size_t broker) const;
  /// Stops killing processes at the age `life`.
  void let_live() { options_.life.reset(); }
  /// The true time, for what retention may drop; that of a node whose clock is right.
  void set_true_clock(const rt::Clock& clock) { true_clock_ = &clock; }
  objstore::MemoryStore& store() { return store_; }
  /// Compares the states of all brokers, and looks for halted ones.
  void inspect();

  // The functions below control the network between clients and brokers.
  void cut(std::size_t broker) { brokers_[broker].cut = true; }
  void heal(std::size_t broker);
  Duration draw_latency();
  using Delivery = std::move_only_function<void()>;
  /// Does `delivery` now, or once the broker can be reached again.
  void deliver(std::size_t broker, Delivery delivery);
  /// A number that changes with each process of the broker.
  std::uint64_t generation(std::size_t broker) const { return brokers_[broker].generation; }
  /// `waiting` is told when the present process dies, unless it vanishes in silence.
  void watch(std::size_t broker, std::weak_ptr<Waiting> waiting);

 private:
  struct Broker {
    std::string host;
    rt::sim::SimNode* node = nullptr;
    Process* process = nullptr;
    std::uint64_t generation = 0;
    MonoTime started;
    Duration clock_error{};
    Duration clock_jumps{};
    std::optional<Position> inspected;
    bool cut = false;
    std::vector<Delivery> held;
    std::vector<std::weak_ptr<Waiting>> waiting;
  };
  void inspect(Broker& broker);
  void report_starts(const api::Catalog& catalog);
  /// Keeps the counts of the broker's process, which is about to end.
  void retire(Broker& broker);
  void gone(Broker& broker, bool silently);
  Process& make_process(std::size_t index);
  engine::Options engine_options(std::size_t index) const;

  rt::sim::SimWorld& world_;
  Checker& checker_;
  ClusterOptions options_;
  Weather weather_;
  MessageWeather messages_;
  Teamwork teamwork_of_the_dead_;
  Tally tally_of_the_dead_;
  CanaryAnswers answers_;
  const rt::Clock* true_clock_ = nullptr;
  bool right_time_marked_ = false;
  objstore::MemoryStore store_;
  commitlog::MemoryLog log_;
  CanaryLog canary_log_;
  CanaryStore shared_store_;
  S3Bucket bucket_;
  std::unique_ptr<NatsCluster> nats_;
  std::vector<Broker> brokers_;
};

}  // namespace weir::sim
