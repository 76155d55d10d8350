// Process, BrokerProcess: what one simulated broker process consists of. Made with SimNode::make,
// so that it may be killed at any instant.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/log.h"
#include "base/metrics.h"
#include "broker/broker.h"
#include "broker/memory_budget.h"
#include "broker/server.h"
#include "commitlog/file_log.h"
#include "engine/cluster_engine.h"
#include "engine/members/lock_file_witness.h"
#include "nats/client.h"
#include "objstore/file/file_store.h"
#include "peers/testing/sim_mesh.h"
#include "rt/sim/file_system.h"
#include "tests/sim/cluster.h"
#include "tests/sim/faulty_store.h"
#include "tests/sim/maintenance_canaries.h"
#include "tests/sim/s3_storage.h"
#include "tests/sim/snapshot_check.h"

namespace weir::sim {

/// Prints with the virtual time, or nothing.
class SimLogger final : public Logger {
 public:
  SimLogger(rt::sim::SimNode& node, bool verbose) : node_(node), verbose_(verbose) {}
  void write(LogLevel level, std::string_view event,
             std::initializer_list<LogField> fields) override;

 private:
  rt::sim::SimNode& node_;
  bool verbose_;
};

/// A broker process of either kind, as the cluster sees it.
class Process {
 public:
  virtual ~Process() = default;

  /// Opens the storage and starts the engine. Afterwards `serving` or `failure` gives the outcome.
  rt::Task<void> run();
  rt::Task<void> stop(MonoTime deadline);
  /// This is null until the storage is open. Once it is not, there is a follower too.
  virtual api::Engine* engine() = 0;
  virtual engine::Follower& follower() = 0;
  Metrics& metrics() { return metrics_; }
  bool serving() const { return serving_; }
  const std::optional<Error>& failure() const { return failure_; }
  bool stopped() const { return stopped_; }

 protected:
  Process(rt::sim::SimNode& node, bool verbose) : node_(node), logger_(node, verbose) {}
  virtual rt::Task<Result<void>> start() = 0;
  virtual rt::Task<void> end(MonoTime deadline) = 0;
  /// Repeats a step of the start for as long as it fails in a way that may pass.
  rt::Task<Result<void>> persist(std::function<rt::Task<Result<void>>(MonoTime)> step);

  rt::sim::SimNode& node_;
  SimLogger logger_;
  Metrics metrics_;

 private:
  bool serving_ = false;
  std::optional<Error> failure_;
  bool stopped_ = false;
};

class BrokerProcess final : public Process {
 public:
  struct Shared {
    objstore::ObjectStore& store;
    commitlog::CommitLog& log;
    S3Bucket& bucket;
    const Weather& weather;
    MessageWeather& messages;
    Checker& checker;
    NatsCluster* nats;
  };
  BrokerProcess(rt::sim::SimNode& node, Shared shared, const ClusterOptions& options,
                engine::Options engine_options);

  api::Engine* engine() override { return engine_.get(); }
  engine::Follower& follower() override { return engine_->follower(); }

 private:
  Result<void> open_files();
  Result<void> start_server();
  void open_memory();
  void open_links();
  rt::Task<Result<void>> open_s3();
  rt::Task<Result<void>> open_jetstream();
  rt::Task<Result<void>> start() override;
  rt::Task<void> end(MonoTime deadline) override;
  /// Tells the engine how much room the disk has, now and from now on.
  void watch_room();
  objstore::ObjectStore& store() { return s3_ ? s3_->stack().by_verb() : *store_; }
  commitlog::CommitLog& log_of_engine();

  Shared shared_;
  ClusterOptions options_;
  engine::Options engine_options_;
  MemoryPool cache_pool_;
  broker::MemoryBudget memory_;
  broker::config::StaticValues kafka_;
  std::unique_ptr<objstore::FileTree> tree_;
  std::unique_ptr<commitlog::FileLogDirectory> directory_;
  /// A process has either `s3_` or `store_`.
  std::unique_ptr<S3Storage> s3_;
  std::unique_ptr<objstore::ObjectStore> store_;
  std::unique_ptr<SnapshotCheck> maintenance_store_;
  std::unique_ptr<nats::Client> nats_;
  std::unique_ptr<commitlog::CommitLog> log_;
  /// These wrap `log_` if a canary of maintenance is planted.
  std::unique_ptr<EarlyTruncationLog> early_log_;
  std::unique_ptr<SpoiledReplaceLog> spoiled_log_;
  std::unique_ptr<engine::LockFileWitness> witness_;
  engine::PeerWatch peers_;
  std::unique_ptr<peers::testing::SimMesh> links_;
  std::unique_ptr<FaultyMesh> mesh_;
  HastyConfigs hasty_configs_;
  std::unique_ptr<engine::ClusterEngine> engine_;
  std::unique_ptr<broker::Broker> broker_;
  std::unique_ptr<broker::Server> server_;
};

}  // namespace weir::sim
