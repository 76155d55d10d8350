#include "tests/sim/cluster_run.h"

#include <algorithm>

#include "tests/sim/gateway/nats_cluster.h"
#include "tests/sim/maintenance.h"
#include "tests/sim/maintenance_canaries.h"
#include "tests/sim/set_up.h"
#include "tests/sim/transactions/scene.h"
#include "tests/sim/trials.h"

namespace weir::sim {

namespace {

constexpr Duration kStep = 100ms;

/// Trouble that lasts so long in fair weather does not pass.
constexpr Duration kTroubleMax = 30s;

rt::Task<void> read_all_of(Caller& caller, Topics& topics, std::size_t broker) {
  for (const PartitionRef& at : topics.live_partitions()) {
    MonoTime give_up = caller.loop().now() + kTroubleMax;
    for (;;) {
      auto read = co_await read_all(caller, broker, at);
      if (read) break;
      if (caller.loop().now() >= give_up) {
        caller.cluster().checker().report(
            Violation::lost, "final reading on b" + std::to_string(broker + 1) + " of " +
                                 at.topic.hex() + ": " + describe(read.error()));
        co_return;
      }
      co_await rt::sleep_for(caller.loop(), kStep);
    }
  }
}

rt::Task<void> create_into(Caller& caller, api::NewTopic topic, std::optional<TopicId>& id) {
  id = co_await create_topic(caller, std::move(topic));
}

rt::Task<void> read_members(Caller& caller, std::size_t broker, BrokerView& out) {
  for (;;) {
    Request<BrokerView> request = [](api::Engine& engine) {
      return view_after_barrier(engine, {}, 4s);
    };
    auto view = co_await caller.call<BrokerView>(broker, std::move(request), 4s);
    if (view && view->proved) {
      out = *view;
      co_return;
    }
    co_await rt::sleep_for(caller.loop(), kStep);
  }
}

}  // namespace

ClusterRun::ClusterRun(const RunOptions& options) : options_(options), world_(options.seed) {
  cluster_ = std::make_unique<Cluster>(world_, checker_, draw_cluster(options, world_.random()));
  set_up_ = to_text(cluster_->options());
  if (cluster_->nats()) set_up_ += ", " + cluster_->nats()->describe();
  nemesis_ = std::make_unique<Nemesis>(*cluster_);
}

bool ClusterRun::run_while(const std::function<bool()>& predicate, Duration limit) {
  MonoTime end = world_.now() + limit;
  while (predicate()) {
    if (world_.now() >= end) return false;
    world_.run_for(kStep);
    tend();
    if (checker_.findings().size() >= kFindingsMax) return false;
  }
  return true;
}

bool ClusterRun::run_for(Duration time) {
  return run_while([this, until = world_.now() + time] { return world_.now() < until; },
                   time + kStep);
}

void ClusterRun::tend() {
  cluster_->inspect();
  cluster_->revive();
  if (options_.canary == Canary::careless_collector) {
    for (std::size_t i = 0; i < cluster_->size(); ++i)
      if (engine::ClusterEngine* engine = cluster_->serving(i); engine && !cluster_->paused(i))
        collect_carelessly(engine->follower().state(), cluster_->store());
  }
  if (topics_) add_writers();
}

bool ClusterRun::run_task(rt::Task<void> task, Duration limit) {
  auto done = std::make_shared<bool>(false);
  auto wrapped = [](rt::Task<void> inner, std::shared_ptr<bool> flag) -> rt::Task<void> {
    co_await std::move(inner);
    *flag = true;
  };
  clients_->spawn(wrapped(std::move(task), done));
  return run_while([done] { return !*done; }, limit);
}

std::optional<TopicId> ClusterRun::add_lasting_topic(const std::string& name,
                                                     std::int32_t partitions) {
  auto& id = clients_->make<std::optional<TopicId>>();
  if (!run_task(create_into(*admin_caller_, {name, partitions, 1, {}}, id), kRecoveryMax))
    checker_.report(Violation::stuck, "the topic " + name + " could not be created");
  return id;
}

void ClusterRun::start_client(rt::sim::SimNode& node, Client& client) {
  clients_running_.push_back(&client);
  node.spawn(client.run());
}

void ClusterRun::add_writers() {
  for (const PartitionRef& at : topics_->live_partitions()) {
    if (!written_.insert(at).second) continue;
    std::uint64_t count = 1 + world_.random().below(2);
    for (std::uint64_t i = 0; i < count; ++i)
      options_.workload == Workload::broker ? add_kafka_writer(at) : add_writer(at);
  }
}

void ClusterRun::add_writer(PartitionRef at) {
  Caller& caller = clients_->make<Caller>(*cluster_, *clients_);
  WriterOptions writer = draw_writer(options_, at, world_.random());
  // A call to a broker that dies may hang until it times out. A writer that waits a whole life
  // would send again just in time for the next death, for ever.
  if (const auto life = cluster_->options().life)
    writer.time_out = std::min(writer.time_out, *life / 2);
  start_client(*clients_, clients_->make<Writer>(caller, *topics_, writer));
}

KafkaClientParts ClusterRun::kafka_parts(rt::sim::SimNode& node) {
  std::vector<rt::Endpoint> bootstrap;
  bootstrap.reserve(cluster_->size());
  for (std::size_t i = 0; i < cluster_->size(); ++i)
    bootstrap.push_back({cluster_->host(i), Cluster::kPort});
  return {node, checker_, *topics_, std::move(bootstrap)};
}

void ClusterRun::add_kafka_writer(PartitionRef at) {
  rt::Random& random = world_.random();
  KafkaWriterOptions writer;
  writer.at = at;
  for (const KnownTopic& topic : topics_->all)
    if (topic.id == at.topic) writer.topic = topic.name;
  writer.idempotent = random.below(4) != 0;
  writer.codec = pick(random, {codec::Codec::none, codec::Codec::lz4, codec::Codec::zstd});
  writer.batch_bytes_max = pick<std::size_t>(random, {500, 2'000, 20'000});
  writer.records_per_burst_max = pick<std::uint32_t>(random, {5, 30, 60});
  writer.value_bytes_max = pick<std::uint32_t>(random, {1, 60, 400});
  writer.pace = pick<Duration>(random, {500ms, 2s, 4s});
  writer.delivery_timeout = pick<Duration>(random, {20s, 60s});
  rt::sim::SimNode& node = *kafka_nodes_[random.below(kafka_nodes_.size())];
  start_client(node, node.make<KafkaWriter>(kafka_parts(node), std::move(writer)));
}

void ClusterRun::add_readers() {
  for (int i = 0; i < 3; ++i) {
    std::string name = "reader " + std::to_string(i);
    if (options_.workload == Workload::broker) {
      rt::sim::SimNode& node = *kafka_nodes_[static_cast<std::size_t>(i) % kafka_nodes_.size()];
      start_client(node, node.make<KafkaReader>(kafka_parts(node), name));
    } else {
      Caller& caller = clients_->make<Caller>(*cluster_, *clients_);
      start_client(*clients_, clients_->make<Reader>(caller, *topics_, name));
    }
  }
}

void ClusterRun::begin() {
  if (cluster_->options().backend == Backend::s3 && world_.random().below(4) == 0)
    try_store_without_conditions();
  if (options_.workload == Workload::weather) found_with_late_clock();
  for (std::size_t i = 0; i < cluster_->size(); ++i) cluster_->start(i);
  clients_ = &world_.start_node({.host = "clients"});
  begin_work(clients_->make<Topics>());
}

void ClusterRun::begin_work(Topics& topics) {
  admin_caller_ = &clients_->make<Caller>(*cluster_, *clients_);
  admin_ = &clients_->make<Admin>(*admin_caller_, topics);
  if (maintains() || cluster_->has_gateways()) {
    admin_->use_retention();
    cluster_->set_true_clock(clients_->loop());
    checker_.set_start_refresher([this] { cluster_->inspect(); });
  }
  for (int i = 0; i < 3; ++i)
    if (!run_task(admin_->create("first" + std::to_string(i), 1 + i), kRecoveryMax))
      checker_.report(Violation::stuck, "no topic could be created");
  topics_ = &topics;
  clients_->spawn(admin_->run());
  Caller& audits = clients_->make<Caller>(*cluster_, *clients_);
  start_client(*clients_, clients_->make<Auditor>(audits, topics));
  for (int i = 0; i < 2 && options_.workload == Workload::broker; ++i) {
    std::string host = "c" + std::to_string(i + 1);
    kafka_nodes_.push_back(&world_.start_node({.host = host}));
    nemesis_->add_client_host(host);
  }
  add_readers();
  if (options_.workload == Workload::groups || options_.workload == Workload::peers ||
      cluster_->nats())
    add_group();
  if (options_.workload == Workload::weather) add_committer();
}

void ClusterRun::struggle() {
  MonoTime begun = world_.now();
  auto enough = [&] {
    return world_.now() - begun >= kFaultyTime && nemesis_->faults() >= kFaultsMin &&
           checker_.records_sent() >= options_.records;
  };
  while (!enough() && checker_.findings().size() < kFindingsMax) {
    const bool slowly = options_.workload == Workload::peers && world_.random().below(16) == 0;
    if (!run_for(slowly ? nemesis_->strike_slowly() : nemesis_->strike())) return;
    if (world_.now() - begun > kRunMax) {
      checker_.report(Violation::stuck,
                      "too few records were sent: " + std::to_string(checker_.records_sent()));
      return;
    }
  }
}

void ClusterRun::recover() {
  cluster_->note("mend", 0);
  teamwork_under_faults_ = cluster_->teamwork();
  nemesis_->mend();
  admin_->finish();
  if (!run_while([&] { return !admin_->done() || !cluster_->all_ready(); }, kRecoveryMax))
    checker_.report(Violation::stuck, "not all brokers became ready after the last fault");
  end(clients_running_);
  if (!members_.empty()) recover_group();
  if (!run_while([this] { return nemesis_->strangers_wait(); }, kRecoveryMax))
    checker_.report(Violation::stuck, "a stranger's connection to a peer port stays open");
}

void ClusterRun::check_teamwork() {
  if (!run_task(try_teamwork(*admin_caller_), kRunMax))
    checker_.report(Violation::stuck, "the trial of teamwork did not end");
}

void ClusterRun::end(const std::vector<Client*>& clients) {
  for (Client* client : clients) client->finish();
  auto busy = [&] {
    return !std::all_of(clients.begin(), clients.end(),
                        [](const Client* client) { return client->done(); });
  };
  if (run_while(busy, kRecoveryMax)) return;
  for (const Client* client : clients)
    if (!client->done())
      checker_.report(Violation::stuck, "not answered after the last fault: " + client->describe());
}

void ClusterRun::check_members() {
  // Whoever is gone is expired by then.
  run_for(cluster_->options().engine.session_timeout * 3 + 10s);
  std::vector<NodeId> expected;
  for (std::size_t i = 0; i < cluster_->size(); ++i)
    if (api::Engine* engine = cluster_->serving_engine(i)) expected.push_back(engine->node_id());
  std::sort(expected.begin(), expected.end());
  for (std::size_t i = 0; i < cluster_->size(); ++i) {
    // The task goes on if it does not end in time.
    auto& view = clients_->make<BrokerView>();
    if (!run_task(read_members(*admin_caller_, i, view), kRecoveryMax)) {
      checker_.report(Violation::stuck, "b" + std::to_string(i + 1) + " does not answer");
      return;
    }
    if (view.brokers != expected)
      checker_.report(Violation::stuck, "b" + std::to_string(i + 1) + " lists " +
                                            std::to_string(view.brokers.size()) + " brokers, " +
                                            std::to_string(expected.size()) + " live");
  }
}

namespace {

rt::Task<void> audit_on(Caller& caller, std::size_t broker, std::vector<Finding>& out) {
  auto retention = caller.cluster().checker().retention();
  Request<std::vector<Finding>> request = [retention, &caller, broker](api::Engine&) {
    return audit_storage(*caller.cluster().serving(broker), retention);
  };
  auto answer = co_await caller.call<std::vector<Finding>>(broker, std::move(request), kTroubleMax);
  if (answer)
    out = *answer;
  else
    out = {{Violation::stuck, "the audit was not answered: " + describe(answer.error())}};
}

}  // namespace

/// The quiet after the storm: nothing may be left over, missing, or kept for too long. Compaction
/// with a small table of keys takes many runs, and every one leaves objects to be deleted.
void ClusterRun::await_clean_store() {
  const Duration horizon = cluster_->options().engine.maintenance.horizon_interval;
  const MonoTime begun = world_.now();
  const MonoTime give_up = begun + kSettleMax + horizon * kSettleHorizonsMax;
  std::vector<Finding> left;
  do {
    left.clear();
    run_for(1s + (world_.now() - begun) / 10);
    if (!run_task(audit_on(*admin_caller_, 0, left), kRecoveryMax)) break;
  } while (!left.empty() && world_.now() < give_up);
  for (const Finding& finding : left) checker_.report(finding.kind, finding.text);
}

void ClusterRun::read_everything() {
  for (std::size_t i = 0; i < cluster_->size(); ++i)
    if (!run_task(read_all_of(*admin_caller_, *topics_, i), kRecoveryMax)) {
      checker_.report(Violation::stuck,
                      "the final reading on b" + std::to_string(i + 1) + " did not end");
      return;
    }
}

Report ClusterRun::report() {
  Report report;
  report.seed = options_.seed;
  report.set_up = set_up_;
  report.records_sent = checker_.records_sent();
  report.records_acknowledged = checker_.records_acknowledged();
  report.records_read = checker_.records_read();
  if (scene_) {
    report.transactions = cluster_->tally();
    report.transactions.add(scene_->tally);
    for (const Transaction& transaction : scene_->history.transactions())
      for (const Transaction::Record& record : transaction.records) {
        ++report.records_sent;
        report.records_acknowledged += record.offset.value >= 0 ? 1 : 0;
        report.records_read += record.delivered ? 1 : 0;
      }
  }
  if (NatsCluster* nats = cluster_->nats()) {
    report.jetstream = nats->counts();
    report.jetstream.add("group_commits", group_checker_.commits());
    if (cluster_->has_gateways()) report.jetstream.add("offset_gaps", checker_.gaps());
    for (const auto& [kind, count] : nemesis_->by_kind()) {
      std::string name = "fault_" + kind;
      std::ranges::replace(name, ' ', '_');
      report.jetstream.add(name, count);
    }
  }
  report.faults = nemesis_->faults();
  report.faults_by_kind = nemesis_->by_kind();
  if (cluster_->options().links) report.teamwork = teamwork_under_faults_;
  report.virtual_seconds = static_cast<double>(world_.now().time_since_epoch() / 1ms) / 1000;
  world_.note("end", report.records_acknowledged ^ report.records_read << 32);
  report.trace_hash = world_.trace_hash();
  report.findings = checker_.findings();
  return report;
}

Report ClusterRun::run() {
  if (options_.workload == Workload::transactions) {
    run_transactions();
    return report();
  }
  if (options_.workload == Workload::gateway) {
    run_gateways();
    return report();
  }
  begin();
  const bool weather = options_.workload == Workload::weather;
  if (checker_.findings().empty() && weather && !cluster_->options().life) run_trial();
  if (!checker_.findings().empty()) return report();
  weather ? weather_storm() : struggle();
  if (checker_.findings().size() < kFindingsMax) recover();
  if (may_conclude()) {
    if (!cluster_->options().life) check_members();
    if (options_.workload == Workload::peers) check_teamwork();
    if (maintains()) await_clean_store();
    conclude();
  }
  return report();
}

bool ClusterRun::may_conclude() const {
  return checker_.findings().size() < kFindingsMax &&
         std::ranges::count(checker_.findings(), Violation::stuck, &Finding::kind) == 0;
}

void ClusterRun::conclude() {
  cluster_->let_live();
  read_everything();
  // Once more from the store alone.
  for (std::size_t i = 0; i < cluster_->size(); ++i) cluster_->kill(i);
  for (std::size_t i = 0; i < cluster_->size(); ++i) cluster_->start(i);
  if (!run_while([this] { return !cluster_->all_ready(); }, kRecoveryMax))
    checker_.report(Violation::stuck, "the brokers did not start again");
  else
    read_everything();
  if (committer_) run_task(committer_->check(), kRecoveryMax);
  checker_.finish();
}

}  // namespace weir::sim
