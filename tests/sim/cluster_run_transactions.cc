// The phases of the workload `transactions` (transactions/README.md).
#include <algorithm>

#include "tests/sim/cluster_run.h"
#include "tests/sim/transactions/applications.h"
#include "tests/sim/transactions/bystanders.h"
#include "tests/sim/transactions/limits.h"

namespace weir::sim {

namespace {

constexpr std::uint32_t kTellers = 2;
constexpr std::uint32_t kAppenders = 3;
using Freshness = CommittedConsumer::Freshness;

rt::Task<void> create_topics(Caller& caller, ApplicationTopics& topics) {
  constexpr auto kPartitions = static_cast<std::int32_t>(Scene::kPartitions);
  const api::ConfigMap kept{{"retention.ms", "-1"}};
  const api::ConfigMap compacted{{"cleanup.policy", "compact"},
                                 {"delete.retention.ms", "2000"},
                                 {"min.cleanable.dirty.ratio", "0"}};
  topics.ledger = co_await create_topic(caller, {"ledger", kPartitions, 1, kept});
  topics.balances = co_await create_topic(caller, {"balances", kPartitions, 1, compacted});
  topics.lists = co_await create_topic(caller, {"lists", kPartitions, 1, kept});
  topics.copies = co_await create_topic(caller, {"copies", kPartitions, 1, kept});
}

/// Waits until no transaction is open, and the copiers have come to the end of the ledger.
rt::Task<void> await_rest(Scene& scene) {
  CommittedConsumer consumer(scene);
  const auto rests = [&](const auto& at) {
    const Cut::Partition& partition = at.second;
    return partition.last_stable == partition.end && !partition.unstable &&
           (at.first.topic != scene.topics.ledger ||
            std::max(partition.copied, Offset(0)) == partition.end);
  };
  for (;;) {
    const std::optional<Cut> cut = co_await consumer.take_cut(Freshness::after_barrier);
    if (cut && std::ranges::all_of(cut->partitions, rests)) co_return;
    co_await scene.pause(500ms, 500ms);
  }
}

rt::Task<void> read_to_the_end(Scene& scene, std::size_t broker) {
  CommittedConsumer consumer(scene);
  consumer.stay_with(broker);
  for (const PartitionRef& at : scene.partitions()) consumer.seek(at, Offset(0));
  std::optional<Cut> cut;
  while (!cut) cut = co_await consumer.take_cut(Freshness::after_barrier);
  while (!consumer.has_reached(*cut)) co_await consumer.poll(1s);
}

/// An empty transaction holds up no reader, so only the state shows it.
bool has_open_transactions(Cluster& cluster) {
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    engine::ClusterEngine* engine = cluster.serving(i);
    if (!engine) return true;
    const state::StateCounts counts = engine->follower().state().counts();
    if (counts.open_transactions + counts.open_partitions + counts.pending_offsets > 0) return true;
  }
  return false;
}

Service& add_service(Scene& scene, ServiceOptions options) {
  Service& service = scene.node.make<Service>(scene, std::move(options));
  scene.node.spawn(service.run());
  return service;
}

std::vector<Service*> add_tellers_and_appenders(Scene& scene) {
  std::vector<Service*> services;
  services.reserve(kTellers + kAppenders);
  for (std::uint32_t i = 0; i < kTellers; ++i)
    services.push_back(&add_service(
        scene, {"teller-" + std::to_string(i), [i](Instance one) { return transfer(one, i); }}));
  for (std::uint32_t i = 0; i < kAppenders; ++i)
    services.push_back(&add_service(scene, {"appender-" + std::to_string(i), append_to_lists}));
  return services;
}

std::vector<Client*> add_copiers(Scene& scene) {
  std::vector<Client*> copiers;
  for (std::uint32_t i = 0; i < Scene::kPartitions; ++i) {
    const PartitionRef input = Scene::partition_of(scene.topics.ledger, i);
    const Fencing fencing = i == 0 ? Fencing::by_id : Fencing::by_group;
    copiers.push_back(&add_service(
        scene, {.name = "copier-" + std::to_string(i),
                .application = [input, fencing](Instance one) { return copy(one, input, fencing); },
                .id_per_instance = fencing == Fencing::by_group}));
  }
  return copiers;
}

}  // namespace

bool ClusterRun::expect(bool happened, const std::string& what) {
  if (!happened) checker_.report(Violation::stuck, what);
  return checker_.findings().empty();
}

void ClusterRun::run_transactions() {
  for (std::size_t i = 0; i < cluster_->size(); ++i) cluster_->start(i);
  clients_ = &world_.start_node({.host = "clients"});
  admin_caller_ = &clients_->make<Caller>(*cluster_, *clients_);
  auto& topics = clients_->make<ApplicationTopics>();
  if (!expect(run_task(create_topics(*admin_caller_, topics), kRecoveryMax), "no topics were made"))
    return;
  scene_ = &clients_->make<Scene>(*cluster_, *nemesis_, *clients_, topics);
  const std::vector<Service*> writers = add_tellers_and_appenders(*scene_);
  const std::vector<Client*> copiers = add_copiers(*scene_);
  for (const Role role : {Role::reader, Role::surveyor, Role::plain_writer, Role::administrator})
    start_client(*clients_, clients_->make<Bystander>(*scene_, role));

  // The clients call further faults down on the brokers, so these come at half the usual pace.
  const MonoTime calm = world_.now() + kTransactionsFaultyTime;
  while (world_.now() < calm && checker_.findings().empty()) run_for(nemesis_->strike() * 2);

  if (!checker_.findings().empty() || !settle_transactions(writers, copiers)) return;
  if (!read_transactions()) return;
  scene_->history.finish();
  check_transfers(scene_->history, topics, checker_);
  check_lists(scene_->history, topics, checker_);
  check_copies(scene_->history, topics, checker_);
}

bool ClusterRun::settle_transactions(const std::vector<Service*>& writers,
                                     const std::vector<Client*>& copiers) {
  cluster_->note("mend", 0);
  teamwork_under_faults_ = cluster_->teamwork();
  nemesis_->mend();
  scene_->calm = true;
  std::vector<std::pair<Service*, std::uint64_t>> before;
  before.reserve(writers.size());
  for (Service* writer : writers) before.emplace_back(writer, writer->commits());
  for (const auto& [writer, commits] : before) {
    if (!expect(run_while([&] { return writer->commits() == commits; }, kRecoveryMax),
                "no commit after the last fault: " + writer->describe()))
      return false;
    writer->finish();
    clients_running_.push_back(writer);
  }
  end(clients_running_);
  // A plain record that a broker still holds would come too late for the copiers.
  run_for(kLateRecordsMax);
  if (!expect(run_task(await_rest(*scene_), kRecoveryMax),
              "a transaction stays open, or the copiers do not reach the end"))
    return false;
  end(copiers);
  return expect(run_while([this] { return has_open_transactions(*cluster_); }, kRecoveryMax),
                "a transaction stays open");
}

bool ClusterRun::read_transactions() {
  const std::string stuck = "a read_committed consumer does not reach the end";
  if (!expect(run_task(read_to_the_end(*scene_, 0), kRecoveryMax), stuck)) return false;
  // Once more from the store alone.
  for (std::size_t i = 0; i < cluster_->size(); ++i) cluster_->kill(i);
  for (std::size_t i = 0; i < cluster_->size(); ++i) cluster_->start(i);
  return expect(run_task(read_to_the_end(*scene_, cluster_->size() - 1), kRecoveryMax),
                stuck + " after a restart");
}

}  // namespace weir::sim
