// TimedCluster: six brokers in three zones with the program's settings for S3, behind its
// latencies, under a steady load. It measures in virtual time, where computing takes none.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "api/engine.h"
#include "engine/options.h"
#include "objstore/latency_store.h"
#include "objstore/memory_store.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::sim {

class TimedCluster {
 public:
  static constexpr std::size_t kBrokers = 6;

  struct Options {
    std::uint64_t seed = 1;
    engine::Options engine;
    objstore::LatencyLaw log = objstore::LatencyLaw::s3_by_size();
    /// All brokers together take this load, in batches of the size below.
    std::size_t bytes_per_second = 0;
    std::size_t batch_bytes = 0;
  };
  /// Starts the brokers one after another, so the first is the sequencer, and then the load.
  explicit TimedCluster(Options options);

  /// The times are the world's.
  struct Answer {
    std::size_t broker = 0;
    MonoTime sent;
    MonoTime answered;
    bool ok = false;
  };
  /// Runs for so long, and returns the answers that came meanwhile, in their order.
  std::vector<Answer> run_for(Duration time);
  MonoTime now() const { return world_.now(); }

  rt::sim::SimNode& node(std::size_t broker) { return *nodes_[broker]; }
  bool is_sequencer(std::size_t broker);
  void stop(std::size_t broker);
  void cut_off_from_peers(std::size_t broker);
  void cut_off_from_store(std::size_t broker);

 private:
  class Process;
  void run(std::size_t broker, rt::Task<void> task);
  rt::Task<void> keep_producing(std::size_t broker);
  rt::Task<void> produce(std::size_t broker, api::ProduceItem item);

  Options options_;
  objstore::MemoryStore store_;
  std::vector<Answer> answers_;
  TopicId topic_;
  rt::sim::SimWorld world_;
  std::vector<rt::sim::SimNode*> nodes_;
  std::vector<Process*> processes_;
};

}  // namespace weir::sim
