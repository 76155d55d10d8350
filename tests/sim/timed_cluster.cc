#include "tests/sim/timed_cluster.h"

#include "api/peer_endpoint.h"
#include "base/narrow.h"
#include "commitlog/object_log.h"
#include "engine/cluster_engine.h"
#include "objstore/decorator_impl.h"
#include "objstore/store_stack.h"
#include "peers/testing/sim_mesh.h"
#include "record/builder.h"
#include "record/validate.h"
#include "rt/sim/fabric.h"
#include "tests/sim/draw.h"

namespace weir::sim {

namespace {

constexpr std::size_t kZones = 3;
constexpr std::int32_t kPartitions = 100;
constexpr Duration kTimeOut = 30s;
constexpr rt::sim::LinkOptions kBetweenZones{.latency_min = 500us, .latency_max = 2ms};

std::string host_of(std::size_t broker) { return "b" + std::to_string(broker + 1); }

/// The bucket keeps no records, since nobody reads them. It answers nothing while `cut` is set.
class Bucket final : public objstore::Decorator<Bucket> {
 public:
  Bucket(objstore::ObjectStore& inner, rt::Loop& loop, const bool& cut)
      : Decorator(inner), loop_(loop), cut_(cut) {}

  template <class T>
  rt::Task<Result<T>> around(objstore::Request request) {
    while (cut_) co_await rt::sleep_for(loop_, kTimeOut);
    if (request.name.starts_with("data/")) request.body = {};
    co_return co_await objstore::send<T>(inner(), std::move(request));
  }

 private:
  rt::Loop& loop_;
  const bool& cut_;
};

/// A store as the program reaches it, with retries and hedges.
struct SlowStore {
  SlowStore(Bucket& bucket, rt::sim::SimNode& node, Metrics& metrics, objstore::LatencyLaw law,
            const std::string& label)
      : slow(bucket, node.loop(), node.random(), std::move(law)),
        gate({node.loop(), node.random(), metrics, label}),
        stack(slow, gate, {node.loop(), node.random(), metrics}, {.label = label}) {}

  objstore::LatencyStore slow;
  objstore::RequestGate gate;
  objstore::StoreStack stack;
};

/// Its bytes are random, so they are stored as they come.
api::ProduceItem draw_batch(std::size_t bytes, rt::sim::SimNode& node) {
  std::string value(bytes, '\0');
  for (char& c : value) c = static_cast<char>(node.random().next());
  record::BatchBuilder builder({});
  builder.append({.timestamp = WallMillis(1'000), .value = as_bytes(value)});
  api::ProduceItem item;
  item.batch = std::move(builder).finish().value();
  item.info = record::validate_batch(item.batch.view(), {}).value();
  return item;
}

rt::Task<void> start_engine(engine::ClusterEngine& engine) {
  const Result<void> started = co_await engine.start(engine.loop().now() + kTimeOut);
  ENSURE(started.has_value());
}

rt::Task<void> create_topic(engine::ClusterEngine& engine, TopicId& id) {
  const auto made =
      co_await engine.create_topics({{"load", kPartitions, 1, {}}}, engine.loop().now() + kTimeOut);
  ENSURE(made.front().ok());
  id = made.front().id;
}

rt::Task<void> pass_barrier(engine::ClusterEngine& engine) {
  const Result<void> passed = co_await engine.barrier(engine.loop().now() + kTimeOut);
  ENSURE(passed.has_value());
}

}  // namespace

class TimedCluster::Process {
 public:
  Process(rt::sim::SimNode& node, objstore::ObjectStore& store, Options options)
      : bucket_(store, node.loop(), cut),
        data_(bucket_, node, metrics, objstore::LatencyLaw::s3_by_size(), "data"),
        entries_(bucket_, node, metrics, options.log, "log"),
        log_(entries_.stack.by_verb(), node.random()),
        links_(node, logger_, metrics) {
    const peers::Address address = links_.address();
    options.engine.endpoints = {{"PLAINTEXT", "plaintext", node.host(), 9092},
                                api::peer_endpoint(address.at, address.key)};
    const engine::ClusterEngine::Parts parts{.loop = node.loop(),
                                             .random = node.random(),
                                             .store = data_.stack.by_verb(),
                                             .log = log_,
                                             .cache_pool = cache_,
                                             .logger = logger_,
                                             .metrics = metrics,
                                             .mesh = &links_.mesh()};
    engine = std::make_unique<engine::ClusterEngine>(parts, std::move(options.engine));
  }

  bool cut = false;
  bool stopping = false;
  Metrics metrics;
  std::unique_ptr<engine::ClusterEngine> engine;

 private:
  NullLogger logger_;
  MemoryPool cache_{"cache", 16u << 20};
  Bucket bucket_;
  SlowStore data_;
  SlowStore entries_;
  commitlog::ObjectLog log_;
  peers::testing::SimMesh links_;
};

TimedCluster::TimedCluster(Options options) : options_(std::move(options)), world_(options_.seed) {
  for (std::size_t i = 0; i < kBrokers; ++i) {
    for (std::size_t other = 0; other < kBrokers; ++other)
      if (i % kZones != other % kZones)
        world_.fabric().set_link(host_of(i), host_of(other), kBetweenZones);
    options_.engine.zone = "z" + std::to_string(i % kZones + 1);
    nodes_.push_back(&world_.start_node({.host = host_of(i)}));
    processes_.push_back(&node(i).make<Process>(node(i), store_, options_));
    run(i, start_engine(*processes_[i]->engine));
  }
  run(0, create_topic(*processes_[0]->engine, topic_));
  for (std::size_t i = 0; i < kBrokers; ++i) run(i, pass_barrier(*processes_[i]->engine));
  for (std::size_t i = 0; i < kBrokers; ++i) node(i).spawn(keep_producing(i));
}

void TimedCluster::run(std::size_t broker, rt::Task<void> task) {
  node(broker).spawn(std::move(task));
  const bool ended = world_.run_while([&] { return node(broker).running() > 0; }, 2 * kTimeOut);
  ENSURE(ended);
}

rt::Task<void> TimedCluster::keep_producing(std::size_t broker) {
  rt::sim::SimNode& own = node(broker);
  const api::ProduceItem model = draw_batch(options_.batch_bytes, own);
  const Duration pause = Duration(1s) * narrow<std::int64_t>(model.batch.size() * kBrokers) /
                         narrow<std::int64_t>(options_.bytes_per_second);
  while (!processes_[broker]->stopping) {
    const PartitionIndex partition(narrow<std::int32_t>(own.random().below(kPartitions)));
    own.spawn(
        produce(broker, {{topic_, partition}, SharedBytes::copy_of(model.batch.view()), model.info}));
    co_await rt::sleep_for(own.loop(), between(own.random(), 0s, 2 * pause));
  }
}

rt::Task<void> TimedCluster::produce(std::size_t broker, api::ProduceItem item) {
  engine::ClusterEngine& engine = *processes_[broker]->engine;
  const MonoTime sent = now();
  std::vector<api::ProduceItem> items;
  items.push_back(std::move(item));
  const auto outcomes = co_await engine.produce(std::move(items), engine.loop().now() + kTimeOut);
  answers_.push_back({broker, sent, now(), outcomes.front().ok()});
}

std::vector<TimedCluster::Answer> TimedCluster::run_for(Duration time) {
  world_.run_for(time);
  return std::exchange(answers_, {});
}

bool TimedCluster::is_sequencer(std::size_t broker) {
  return processes_[broker]->metrics.gauge("weir_sequencer", "").value() == 1;
}

void TimedCluster::stop(std::size_t broker) {
  Process& process = *processes_[broker];
  process.stopping = true;
  world_.after(0s, nodes_[broker], [&process, &own = node(broker)] {
    process.engine->will_stop();
    own.spawn(process.engine->stop(own.loop().now() + kTimeOut));
  });
}

void TimedCluster::cut_off_from_peers(std::size_t broker) {
  for (std::size_t other = 0; other < kBrokers; ++other)
    world_.fabric().partition(host_of(broker), host_of(other));
}

void TimedCluster::cut_off_from_store(std::size_t broker) { processes_[broker]->cut = true; }

}  // namespace weir::sim
