#include "tests/sim/cluster.h"

#include <algorithm>
#include <cstdio>

#include "rt/sim/disk.h"
#include "state/limits.h"
#include "tests/sim/gateway/nats_cluster.h"
#include "tests/sim/gateway/process.h"
#include "tests/sim/limits.h"
#include "tests/sim/process.h"

namespace weir::sim {

std::string_view to_string(Backend backend) {
  switch (backend) {
    case Backend::memory_log: return "memory";
    case Backend::object_log: return "object";
    case Backend::files: return "files";
    case Backend::s3: return "s3";
    case Backend::jetstream_log: return "log on JetStream";
    case Backend::gateway: return "gateways";
  }
  return "?";
}

Cluster::Cluster(rt::sim::SimWorld& world, Checker& checker, ClusterOptions options)
    : world_(world),
      checker_(checker),
      options_(std::move(options)),
      weather_(options_.fair_weather),
      answers_(options_.canary, world.random()),
      canary_log_(options_.canary, world.random()),
      shared_store_(store_, options_.canary, world.random()),
      bucket_(shared_store_) {
  bucket_.flaws() = options_.flaws;
  if (options_.backend == Backend::jetstream_log || has_gateways())
    nats_ = std::make_unique<NatsCluster>(world, options_);
  for (std::size_t i = 0; i < options_.brokers; ++i)
    brokers_.emplace_back().host = "b" + std::to_string(i + 1);
}

Cluster::~Cluster() = default;

engine::Options Cluster::engine_options(std::size_t index) const {
  engine::Options options = options_.engine;
  options.endpoints.push_back({"PLAINTEXT", "plaintext", host(index), kPort});
  if (options_.zones > 0) options.zone = "z" + std::to_string(index % options_.zones + 1);
  options.software_version = "sim";
  return options;
}

void Cluster::start(std::size_t index) {
  Broker& broker = brokers_[index];
  ENSURE(broker.node == nullptr);
  rt::sim::SimNodeOptions node_options;
  node_options.host = broker.host;
  if (options_.backend == Backend::files) node_options.machine = kMachine;
  rt::Random& random = world_.random();
  node_options.wall_skew = Duration(10ms) * static_cast<std::int64_t>(random.below(2'000)) - 10s;
  // Where retention is seconds long, clocks that are right differ by less.
  if (options_.one_wrong_clock) node_options.wall_skew /= 5;
  // A cluster that is founded in the future has nothing by which it could know better.
  const bool may_err = index == 0 && (options_.start_clock_error < 0s || true_clock_ != nullptr);
  broker.clock_error = may_err && random.below(2) == 0 ? options_.start_clock_error : Duration(0);
  node_options.wall_skew += broker.clock_error;
  broker.clock_jumps = 0s;
  note(broker.clock_error == 0s ? "start" : "start with a wrong clock", index);
  broker.started = world_.now();
  // Clocks may run fast or slow, within a factor of two; correctness must not depend on them.
  bool wrong = random.below(4) == 0;
  node_options.clock_rate_ppm =
      wrong ? kClockRatePpmMin +
                  static_cast<std::int64_t>(random.below(kClockRatePpmMax - kClockRatePpmMin))
            : 1'000'000;
  broker.node = &world_.start_node(node_options);
  broker.process = &make_process(index);
  ++broker.generation;
  broker.inspected.reset();
  broker.node->spawn(broker.process->run());
}

Process& Cluster::make_process(std::size_t index) {
  rt::sim::SimNode& node = *brokers_[index].node;
  if (has_gateways()) return make_gateway(node, *this, engine_options(index));
  bool in_log = options_.canary != Canary::none && options_.backend == Backend::memory_log;
  commitlog::CommitLog& log = in_log ? static_cast<commitlog::CommitLog&>(canary_log_)
                                     : static_cast<commitlog::CommitLog&>(log_);
  BrokerProcess::Shared shared{.store = shared_store_,
                               .log = log,
                               .bucket = bucket_,
                               .weather = weather_,
                               .messages = messages_,
                               .checker = checker_,
                               .nats = nats_.get()};
  return node.make<BrokerProcess>(node, shared, options_, engine_options(index));
}

api::Engine* Cluster::serving_engine(std::size_t index) {
  Broker& broker = brokers_[index];
  bool serves = broker.process != nullptr && broker.process->serving();
  return serves ? broker.process->engine() : nullptr;
}

engine::ClusterEngine* Cluster::serving(std::size_t index) {
  return has_gateways() ? nullptr : static_cast<engine::ClusterEngine*>(serving_engine(index));
}

bool Cluster::paused(std::size_t broker) const {
  return alive(broker) && brokers_[broker].node->paused();
}

Teamwork Cluster::teamwork() const {
  Teamwork sum = teamwork_of_the_dead_;
  for (const Broker& broker : brokers_)
    if (broker.process) sum.add(broker.process->metrics());
  return sum;
}

Tally Cluster::tally() const {
  Tally sum = tally_of_the_dead_;
  for (const Broker& broker : brokers_)
    if (broker.process) sum.add(broker.process->metrics());
  return sum;
}

void Cluster::retire(Broker& broker) {
  if (!broker.process) return;
  teamwork_of_the_dead_.add(broker.process->metrics());
  tally_of_the_dead_.add(broker.process->metrics());
  broker.process = nullptr;
}

void Cluster::gone(Broker& broker, bool silently) {
  retire(broker);
  broker.node = nullptr;
  for (std::weak_ptr<Waiting>& weak : std::exchange(broker.waiting, {})) {
    if (silently || world_.random().below(4) == 0) continue;
    world_.after(draw_latency(), nullptr, [weak] {
      if (auto waiting = weak.lock())
        waiting->fail_with({ErrorCode::closed, "the connection was reset"});
    });
  }
  bool all = std::none_of(brokers_.begin(), brokers_.end(),
                          [](const Broker& b) { return b.node != nullptr; });
  if (all) canary_log_.all_brokers_died();
}

void Cluster::kill(std::size_t index) {
  Broker& broker = brokers_[index];
  if (!broker.node) return;
  inspect(broker);
  broker.node->kill();
  gone(broker, false);
}

void Cluster::vanish(std::size_t index) {
  Broker& broker = brokers_[index];
  if (!broker.node) return;
  inspect(broker);
  broker.node->vanish();
  gone(broker, true);
}

void Cluster::stop(std::size_t index, Duration bound) {
  Broker& broker = brokers_[index];
  if (serving_engine(index) == nullptr || broker.node->paused()) return kill(index);
  inspect(broker);
  broker.node->spawn(broker.process->stop(broker.node->loop().now() + bound / 2));
  std::uint64_t generation = broker.generation;
  for (Duration d = 10ms; d <= bound; d += 10ms)
    world_.after(d, nullptr, [this, index, generation, last = d + 10ms > bound] {
      Broker& b = brokers_[index];
      if (!b.node || b.generation != generation) return;
      if (b.process->stopped() && b.node->running() == 0) {
        retire(b);
        b.node->exit();
        gone(b, false);
      } else if (last) {
        kill(index);
      }
    });
}

void Cluster::pause(std::size_t broker) {
  if (alive(broker)) brokers_[broker].node->pause();
}

void Cluster::resume(std::size_t broker) {
  if (paused(broker)) brokers_[broker].node->resume();
}

void Cluster::lose_power() {
  ENSURE(options_.backend == Backend::files);
  inspect();
  world_.lose_power(kMachine);
  for (Broker& broker : brokers_)
    if (broker.node) gone(broker, true);
}

bool Cluster::all_ready() {
  for (std::size_t i = 0; i < size(); ++i)
    if (!serving_engine(i) || serving_engine(i)->not_ready_reason()) return false;
  return true;
}

std::optional<Error> Cluster::start_failure(std::size_t broker) const {
  return alive(broker) ? brokers_[broker].process->failure() : std::nullopt;
}

bool Cluster::is_behind_unnoticed(std::size_t broker) const {
  return brokers_[broker].clock_error < 0s && !right_time_marked_;
}

void Cluster::jump_clock(std::size_t index, Duration by) {
  Broker& broker = brokers_[index];
  if (!broker.node) return;
  broker.node->jump_wall_clock(by);
  broker.clock_jumps += by;
}

void Cluster::set_clocks_right() {
  options_.start_clock_error = 0s;
  for (std::size_t i = 0; i < size(); ++i) {
    Broker& broker = brokers_[i];
    if (broker.node) broker.node->jump_wall_clock(-std::exchange(broker.clock_error, 0s));
    // The earlier of two clocks counts, so one that stayed behind would stop retention.
    if (broker.clock_jumps < 0s) jump_clock(i, -broker.clock_jumps);
  }
}

void Cluster::note(const char* what, std::uint64_t value) {
  world_.note(what, value);
  if (!options_.verbose) return;
  std::fprintf(stderr, "%8.3f -- %s %s\n",
               static_cast<double>(world_.now().time_since_epoch() / 1ms) / 1000, what,
               std::to_string(value).c_str());
}

void Cluster::revive() {
  for (std::size_t i = 0; i < brokers_.size(); ++i) {
    Broker& broker = brokers_[i];
    if (!broker.node) continue;
    const std::optional<Duration> life = start_failure(i) ? options_.rest_max : options_.life;
    if (!life || world_.now() - broker.started < *life) continue;
    kill(i);
    start(i);
  }
}

void Cluster::inspect() {
  for (Broker& broker : brokers_) inspect(broker);
}

void Cluster::inspect(Broker& broker) {
  if (!broker.process || !broker.process->engine()) return;
  const state::State& state = broker.process->follower().state();
  const std::string& halted = broker.process->follower().halted();
  if (!halted.empty()) checker_.report(Violation::halted, broker.host + ": " + halted);
  // On JetStream the server removes old records, by its own clock and without an entry in the log.
  if (has_gateways())
    report_starts(broker.process->engine()->catalog());
  else if (true_clock_)
    checker_.clock_seen(broker.process->engine()->loop().wall_now().value -
                        true_clock_->wall_now().value);
  std::optional<Position> at = state.position();
  if (!at || at == broker.inspected) return;
  Position from = broker.inspected.value_or(*at);
  for (Position p = from; p <= *at; p = p.next()) {
    std::optional<Hash128> digest = state.digest_at(p);
    if (!digest) continue;
    bool drifts = options_.canary == Canary::state_drifts && &broker == &brokers_.front();
    if (drifts && p.value % 100 == 50) digest->low ^= 1;
    checker_.digest(broker.host, p, *digest);
  }
  broker.inspected = *at;
  if (!has_gateways()) report_starts(state);
  // At level 1 a large step back overwrites the marks before it.
  const bool marks_last =
      state.level() >= state::kLevel2 || -options_.start_clock_error / 1ms < state::kClockStepMaxMs;
  if (true_clock_ && marks_last &&
      state.clock_ms() > true_clock_->wall_now().value - Checker::kClockWrongMs)
    right_time_marked_ = true;
}

void Cluster::report_starts(const api::Catalog& catalog) {
  if (!true_clock_) return;
  for (const auto& [id, retention] : checker_.retention()) {
    const api::TopicInfo* topic = catalog.topic(id);
    for (std::int32_t p = 0; topic && p < topic->partitions; ++p) {
      PartitionRef at{id, PartitionIndex(p)};
      auto info = catalog.partition(at);
      if (!info || info->start <= checker_.known(at).start_max) continue;
      const std::uint64_t bytes = has_gateways()
                                      ? nats_->bytes_with_one_more(partition_stream(topic->name, p))
                                      : info->bytes;
      checker_.start_seen(at, info->start, bytes, true_clock_->wall_now().value);
    }
  }
}

Duration Cluster::draw_latency() {
  std::uint64_t micros = 50 + world_.random().below(500);
  if (world_.random().below(100) == 0) micros *= 50;
  return Duration(1us) * static_cast<std::int64_t>(micros);
}

void Cluster::deliver(std::size_t broker, Delivery delivery) {
  if (brokers_[broker].cut)
    brokers_[broker].held.push_back(std::move(delivery));
  else
    delivery();
}

void Cluster::heal(std::size_t index) {
  brokers_[index].cut = false;
  for (Delivery& delivery : std::exchange(brokers_[index].held, {})) delivery();
}

void Cluster::watch(std::size_t index, std::weak_ptr<Waiting> waiting) {
  Broker& broker = brokers_[index];
  if (broker.waiting.size() >= 256)
    std::erase_if(broker.waiting, [](const auto& weak) { return weak.expired(); });
  broker.waiting.push_back(std::move(waiting));
}

}  // namespace weir::sim
