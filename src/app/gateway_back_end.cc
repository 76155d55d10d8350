// The back end of `weir gateway`: two connections to NATS, the streams of the cluster state, and
// GatewayEngine. Gateways have no links: each one reads the log, which answers in a millisecond.
#include "app/back_end.h"
#include "app/nats_access.h"
#include "commitlog/nats/nats_log.h"
#include "gateway/gateway_engine.h"
#include "objstore/nats/nats_store.h"

namespace weir::app {
namespace {

/// The cluster state is in files whatever --storage says, because it holds users and rights.
nats::OwnStream own_stream(std::string_view name, const GatewayOptions& options) {
  return {.name = std::string(name), .replicas = options.replicas};
}

nats::ClientOptions for_reads(nats::ClientOptions options) {
  options.name += " (reads)";
  return options;
}

class GatewayBackEnd final : public BackEnd {
 public:
  GatewayBackEnd(const Parts& parts, std::unique_ptr<NatsAccess> access)
      : parts_(parts),
        options_(*parts.options.gateway),
        access_(std::move(access)),
        client_(access_->context(), access_->options()),
        bulk_client_(access_->context(), for_reads(access_->options())),
        log_({client_, parts.random, parts.logger}, own_stream(gateway::kLogStream, options_)),
        store_({bulk_client_, parts.random, parts.logger},
               own_stream(gateway::kObjectsStream, options_)) {}

  rt::Task<Result<std::unique_ptr<HostedEngine>>> open(engine::Options options,
                                                       std::vector<ReadyListener>) override;
  rt::Task<void> cut() override {
    co_await client_.stop();
    co_await bulk_client_.stop();
  }
  rt::Task<void> stop() override { return cut(); }
  std::string describe() override { return client_.server().url; }

 private:
  rt::Task<Result<void>> reach(MonoTime deadline);

  Parts parts_;
  const GatewayOptions& options_;
  std::unique_ptr<NatsAccess> access_;
  nats::Client client_;
  /// Large reads have this connection, so that acknowledgements do not wait behind them.
  nats::Client bulk_client_;
  nats::JetStream jetstream_{client_};
  nats::JetStream bulk_{bulk_client_};
  commitlog::NatsLog log_;
  objstore::NatsStore store_;
};

rt::Task<Result<void>> GatewayBackEnd::reach(MonoTime deadline) {
  WEIR_CO_TRY(co_await client_.connect(deadline));
  WEIR_CO_TRY(co_await bulk_client_.connect(parts_.loop.now() + kStoreReachMax));
  WEIR_CO_TRY(co_await store_.start(parts_.loop.now() + kStoreReachMax));
  // This comes last, so that its warnings are not repeated.
  co_return co_await log_.start(parts_.loop.now() + kStoreReachMax);
}

rt::Task<Result<std::unique_ptr<HostedEngine>>> GatewayBackEnd::open(engine::Options options,
                                                                     std::vector<ReadyListener>) {
  WEIR_CO_TRY(co_await parts_.retry.run(kStoreReachMax, [this](MonoTime by) { return reach(by); }));
  co_return std::make_unique<Hosted<gateway::GatewayEngine>>(
      gateway::GatewayEngine::Parts{.loop = parts_.loop,
                                    .random = parts_.random,
                                    .jetstream = jetstream_,
                                    .bulk = bulk_,
                                    .store = store_,
                                    .log = log_,
                                    .cache_pool = parts_.cache_pool,
                                    .logger = parts_.logger,
                                    .metrics = parts_.metrics,
                                    .topic_configs = &parts_.topic_configs,
                                    .workers = &parts_.workers,
                                    .peers = &parts_.peers},
      gateway::Options{.cluster = std::move(options),
                       .replicas = options_.replicas,
                       .storage = options_.in_memory ? nats::Storage::memory : nats::Storage::file,
                       .retention = options_.retention,
                       .retention_bytes = options_.retention_bytes});
}

}  // namespace

Result<std::unique_ptr<BackEnd>> gateway_back_end(const BackEnd::Parts& parts) {
  auto access =
      NatsAccess::open({parts.loop, parts.workers, parts.files, parts.random, parts.logger},
                       parts.options.gateway->nats);
  if (!access) return with_context(access.error(), "--nats");
  return std::make_unique<GatewayBackEnd>(parts, std::move(*access));
}

}  // namespace weir::app
