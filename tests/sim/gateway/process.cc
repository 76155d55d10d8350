#include "tests/sim/gateway/process.h"

#include "commitlog/nats/nats_log.h"
#include "gateway/gateway_engine.h"
#include "objstore/nats/nats_store.h"
#include "tests/sim/gateway/nats_cluster.h"

namespace weir::sim {

namespace {

class GatewayProcess final : public Process {
 public:
  GatewayProcess(rt::sim::SimNode& node, Cluster& cluster, engine::Options options)
      : Process(node, cluster.options().verbose),
        cache_pool_("cache", cluster.options().cache_bytes),
        client_(NatsCluster::make_client(node, logger_)),
        bulk_client_(NatsCluster::make_client(node, logger_)),
        log_({*client_, node.random(), logger_},
             {.name = std::string(gateway::kLogStream), .replicas = cluster.nats()->replicas()}),
        store_({*client_, node.random(), logger_}, {.name = std::string(gateway::kObjectsStream),
                                                    .replicas = cluster.nats()->replicas()}),
        checked_store_(store_, cluster.checker()),
        engine_({.loop = node.loop(),
                 .random = node.random(),
                 .jetstream = jetstream_,
                 .bulk = bulk_,
                 .store = checked_store_,
                 .log = log_,
                 .cache_pool = cache_pool_,
                 .logger = logger_,
                 .metrics = metrics_,
                 .workers = &node.workers()},
                {.cluster = std::move(options), .replicas = cluster.nats()->replicas()}) {}

  api::Engine* engine() override { return &engine_; }
  engine::Follower& follower() override { return engine_.core().follower(); }

 private:
  rt::Task<Result<void>> start() override {
    return persist([this](MonoTime deadline) { return try_start(deadline); });
  }
  rt::Task<Result<void>> try_start(MonoTime deadline) {
    WEIR_CO_TRY(co_await client_->connect(deadline));
    WEIR_CO_TRY(co_await bulk_client_->connect(deadline));
    WEIR_CO_TRY(co_await log_.start(deadline));
    WEIR_CO_TRY(co_await store_.start(deadline));
    co_return co_await engine_.start(deadline);
  }
  rt::Task<void> end(MonoTime deadline) override {
    engine_.will_stop();
    co_await engine_.stop(deadline);
    co_await bulk_client_->stop();
    co_await client_->stop();
  }

  MemoryPool cache_pool_;
  std::unique_ptr<nats::Client> client_;
  std::unique_ptr<nats::Client> bulk_client_;
  nats::JetStream jetstream_{*client_};
  nats::JetStream bulk_{*bulk_client_};
  commitlog::NatsLog log_;
  objstore::NatsStore store_;
  SnapshotCheck checked_store_;
  gateway::GatewayEngine engine_;
};

}  // namespace

Process& make_gateway(rt::sim::SimNode& node, Cluster& cluster, engine::Options options) {
  return node.make<GatewayProcess>(node, cluster, std::move(options));
}

}  // namespace weir::sim
