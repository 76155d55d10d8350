#include "tests/sim/process.h"

#include <cstdio>

#include "api/peer_endpoint.h"
#include "broker/handlers/handlers.h"
#include "broker/server_options.h"
#include "commitlog/nats/nats_log.h"
#include "commitlog/object_log.h"
#include "rt/sim/disk.h"
#include "rt/sim/network.h"
#include "tests/sim/gateway/nats_cluster.h"
#include "tests/sim/limits.h"

namespace weir::sim {

namespace {
constexpr Duration kStartMax = 15s;
constexpr const char* kRoot = "/srv/weir";
constexpr Duration kStartPause = 500ms;
constexpr Duration kCallsPoll = 10ms;

bool may_pass(const Error& error) {
  return error.is(ErrorCode::unavailable) || error.is(ErrorCode::timed_out) ||
         error.is(ErrorCode::unknown_outcome) || error.is(ErrorCode::out_of_space);
}
}  // namespace

void SimLogger::write(LogLevel level, std::string_view event,
                      std::initializer_list<LogField> fields) {
  if (!verbose_ || level == LogLevel::debug) return;
  auto ms = node_.world().now().time_since_epoch() / 1ms;
  std::fprintf(stderr, "%8.3f %s %s\n", static_cast<double>(ms) / 1000, node_.host().c_str(),
               format_log_line(event, fields).c_str());
}

BrokerProcess::BrokerProcess(rt::sim::SimNode& node, Shared shared, const ClusterOptions& options,
                             engine::Options engine_options)
    : Process(node, options.verbose),
      shared_(shared),
      options_(options),
      engine_options_(std::move(engine_options)),
      cache_pool_("cache", options.cache_bytes),
      memory_(64u << 20, node.loop()),
      peers_(node.loop(), node.network()) {}

void BrokerProcess::open_memory() {
  store_ = std::make_unique<FaultyStore>(shared_.store, node_, shared_.weather);
  if (options_.backend == Backend::object_log)
    log_ = std::make_unique<commitlog::ObjectLog>(*store_, node_.random());
  else
    log_ = std::make_unique<FaultyLog>(shared_.log, node_, shared_.weather);
}

void BrokerProcess::open_links() {
  links_ = std::make_unique<peers::testing::SimMesh>(node_, logger_, metrics_);
  mesh_ = std::make_unique<FaultyMesh>(links_->mesh(), node_, shared_.messages);
  const peers::Address address = links_->address();
  engine_options_.endpoints.push_back(api::peer_endpoint(address.at, address.key));
}

commitlog::CommitLog& BrokerProcess::log_of_engine() {
  if (options_.canary == Canary::early_truncation) {
    early_log_ = std::make_unique<EarlyTruncationLog>(*log_, *store_);
    return *early_log_;
  }
  if (options_.canary == Canary::merge_unguarded || options_.canary == Canary::clean_unread) {
    spoiled_log_ = std::make_unique<SpoiledReplaceLog>(*log_, options_.canary);
    return *spoiled_log_;
  }
  return *log_;
}

Result<void> BrokerProcess::open_files() {
  auto tree = objstore::FileTree::open(node_.files(), {kRoot}, node_.random());
  if (!tree) return std::unexpected(tree.error());
  tree_ = std::move(*tree);
  commitlog::FileLogOptions log_options;
  log_options.directory = std::string(kRoot) + "/log/0";
  log_options.segment_bytes_target = 256u << 10;
  log_options.segment_entries_max = 400;
  auto directory = commitlog::FileLogDirectory::open(node_.files(), std::move(log_options),
                                                     node_.random(), logger_);
  if (!directory) return std::unexpected(directory.error());
  directory_ = std::move(*directory);
  store_ = std::make_unique<objstore::FileStore>(node_.loop(), node_.workers(), *tree_);
  log_ = std::make_unique<commitlog::FileLog>(node_.loop(), node_.workers(), *directory_);
  if (options_.witness)
    witness_ = std::make_unique<engine::LockFileWitness>(
        node_.loop(), node_.workers(), node_.files(), std::string(kRoot) + "/.brokers");
  return {};
}

rt::Task<Result<void>> BrokerProcess::open_s3() {
  s3_ = std::make_unique<S3Storage>(S3Storage::Parts{.bucket = shared_.bucket,
                                                     .node = node_,
                                                     .weather = shared_.weather,
                                                     .metrics = metrics_,
                                                     .checker = shared_.checker});
  log_ = std::make_unique<commitlog::ObjectLog>(store(), node_.random());
  return s3_->probe();
}

rt::Task<Result<void>> BrokerProcess::open_jetstream() {
  store_ = std::make_unique<FaultyStore>(shared_.store, node_, shared_.weather);
  nats_ = NatsCluster::make_client(node_, logger_);
  auto log = std::make_unique<commitlog::NatsLog>(
      commitlog::NatsLog::Parts{*nats_, node_.random(), logger_},
      nats::OwnStream{.name = "weir-log-sim", .replicas = shared_.nats->replicas()});
  commitlog::NatsLog* opened = log.get();
  log_ = std::move(log);
  WEIR_CO_TRY(co_await persist([this](MonoTime deadline) { return nats_->connect(deadline); }));
  co_return co_await persist([opened](MonoTime deadline) { return opened->start(deadline); });
}

void BrokerProcess::watch_room() {
  const std::uint64_t free = node_.world().disk(Cluster::kMachine).free_bytes();
  const std::size_t sharers = std::max<std::size_t>(1, engine_->catalog().brokers().size());
  engine_->note_room((free - std::min(free, kDiskReserveBytes)) / sharers);
  engine_->maintenance().note_space({.free_bytes = free, .reserve_bytes = kDiskReserveBytes});
  node_.world().after(kRoomInterval, &node_, [this] { watch_room(); });
}

rt::Task<void> Process::run() {
  const Result<void> started = co_await start();
  serving_ = started.has_value();
  if (started) co_return;
  logger_.warn("start_failed", {{"error", describe(started.error())}});
  failure_ = started.error();
}

rt::Task<Result<void>> Process::persist(std::function<rt::Task<Result<void>>(MonoTime)> step) {
  Result<void> done = co_await step(node_.loop().now() + kStartMax);
  while (!done && may_pass(done.error())) {
    logger_.warn("start_delayed", {{"error", describe(done.error())}});
    co_await rt::sleep_for(node_.loop(), kStartPause);
    done = co_await step(node_.loop().now() + kStartMax);
  }
  co_return done;
}

rt::Task<void> Process::stop(MonoTime deadline) {
  serving_ = false;
  co_await end(deadline);
  stopped_ = true;
}

rt::Task<Result<void>> BrokerProcess::start() {
  switch (options_.backend) {
    case Backend::files: WEIR_CO_TRY(open_files()); break;
    case Backend::s3: WEIR_CO_TRY(co_await open_s3()); break;
    case Backend::jetstream_log:
    case Backend::gateway: WEIR_CO_TRY(co_await open_jetstream()); break;
    case Backend::memory_log:
    case Backend::object_log: open_memory(); break;
  }
  maintenance_store_ = std::make_unique<SnapshotCheck>(
      s3_ ? s3_->stack().of(objstore::RequestClass::maintenance) : store(), shared_.checker);
  bool hasty = options_.canary == Canary::tombstone_dropped;
  engine::ClusterEngine::Parts parts{.loop = node_.loop(),
                                     .random = node_.random(),
                                     .store = store(),
                                     .log = log_of_engine(),
                                     .cache_pool = cache_pool_,
                                     .witness = witness_.get(),
                                     .logger = logger_,
                                     .metrics = metrics_,
                                     .topic_configs = hasty ? &hasty_configs_ : nullptr};
  parts.maintenance_store = maintenance_store_.get();
  parts.workers = &node_.workers();
  if (options_.servers && !witness_) parts.peers = &peers_;
  if (options_.links) open_links();
  parts.mesh = mesh_.get();
  engine_ = std::make_unique<engine::ClusterEngine>(parts, engine_options_);
  if (spoiled_log_) spoiled_log_->set_engine(engine_.get());
  if (options_.backend == Backend::files) watch_room();
  WEIR_CO_TRY(co_await persist([this](MonoTime deadline) { return engine_->start(deadline); }));
  co_return options_.servers ? start_server() : Result<void>();
}

Result<void> BrokerProcess::start_server() {
  broker_ = std::make_unique<broker::Broker>(
      broker::BrokerParts{*engine_, node_.workers(), node_.random(), memory_, metrics_, logger_,
                          kafka_},
      broker::handlers::handler_table());
  auto bound =
      broker::bind_listeners(node_.network(), node_.loop(), {{"PLAINTEXT", {"*", Cluster::kPort}}});
  if (!bound) return std::unexpected(bound.error());
  auto options = broker::server_options(kafka_);
  if (!options) return std::unexpected(options.error());
  server_ = std::make_unique<broker::Server>(
      *broker_, *options, std::vector<rt::Loop*>{&node_.loop()}, std::move(*bound));
  server_->start();
  return {};
}

rt::Task<void> BrokerProcess::end(MonoTime deadline) {
  memory_.stop();
  peers_.stop();
  engine_->will_stop();
  if (server_) co_await server_->drain(deadline);
  co_await engine_->stop(deadline);
  co_await peers_.join();
  if (witness_) co_await witness_->withdraw();
  // Simulated clients call the engine directly, so no server has waited for their last requests.
  while (s3_ && node_.running() > 1) co_await rt::sleep_for(node_.loop(), kCallsPoll);
  if (s3_) co_await s3_->stack().stop();
  if (nats_) co_await nats_->stop();
}

}  // namespace weir::sim
