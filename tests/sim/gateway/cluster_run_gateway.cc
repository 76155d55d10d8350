// The phases of the workload `gateway`.
#include "tests/sim/cluster_run.h"
#include "tests/sim/gateway/moving_group.h"
#include "tests/sim/gateway/old_topic.h"
#include "tests/sim/gateway/old_writer.h"
#include "tests/sim/set_up.h"

namespace weir::sim {

namespace {

constexpr const char* kMovingTopic = "moving";
/// The second partition of the old topic has so many more writers, which race for it.
constexpr int kRacingWriters = 3;
constexpr Duration kRacingPace = 1500ms;
/// The batches of this workload are small, so it needs fewer records for as many appends.
constexpr std::uint64_t kRecordsDivisor = 5;
/// A topic that was made anew is written to for so long.
constexpr Duration kAnewTime = 3s;

rt::Task<void> adopt(Caller& caller, const OldTopic& old, Topics& topics) {
  const TopicId id = co_await await_topic(caller, OldTopic::kName);
  old.tell(caller.cluster().checker(), id);
  topics.all.push_back({OldTopic::kName, id, OldTopic::kPartitions});
}

}  // namespace

void ClusterRun::run_gateways() {
  NatsCluster& nats = *cluster_->nats();
  clients_ = &world_.start_node({.host = "clients"});
  const auto& old = clients_->make<OldTopic>(nats, clients_->wall_now(), world_.random());
  if (nats.has_old_gateways()) MovingGroup::create_bucket(nats);
  for (const char* name : {"old_appends", "old_commits", "offsets_read"})
    nats.counts().add(name, 0);
  for (std::size_t i = 0; i < cluster_->size(); ++i) cluster_->start(i);
  auto caller = [this]() -> Caller& { return clients_->make<Caller>(*cluster_, *clients_); };
  Topics& topics = clients_->make<Topics>();
  if (!expect(run_task(adopt(caller(), old, topics), kRecoveryMax), "the old topic is not served"))
    return;
  begin_work(topics);
  const std::optional<TopicId> lasting = add_lasting_topic(kMovingTopic, 1);
  if (!lasting) return;
  auto& moving = clients_->make<MovingGroup>(caller(), PartitionRef{*lasting, PartitionIndex(0)},
                                             kMovingTopic);
  start_client(*clients_, moving);
  const TopicId old_id = topics.all.front().id;
  for (int i = 0; i < kRacingWriters; ++i) {
    WriterOptions writer = draw_writer(options_, {old_id, PartitionIndex(1)}, world_.random());
    writer.records_per_batch_max = 3;
    writer.pace = kRacingPace;
    start_client(*clients_, clients_->make<Writer>(caller(), topics, writer));
  }
  for (std::int32_t p = 0; nats.has_old_gateways() && p < OldTopic::kPartitions; ++p)
    start_client(*clients_, clients_->make<OldWriter>(*cluster_, *clients_,
                                                      PartitionRef{old_id, PartitionIndex(p)},
                                                      partition_stream(OldTopic::kName, p)));
  options_.records /= kRecordsDivisor;
  struggle();
  if (checker_.findings().size() < kFindingsMax) recover();
  if (!may_conclude()) return;
  check_members();
  if (!expect(run_task(admin_->make_one_anew(), kRecoveryMax), "no topic could be made anew"))
    return;
  run_for(kAnewTime);
  end(clients_running_);
  // By then retention has taken all that it will, so the partitions are at rest.
  run_for(Admin::kRetentionMs * 1ms + 1s);
  conclude();
  expect(run_task(moving.check_all(), kRecoveryMax), "the moving group is not answered");
}

}  // namespace weir::sim
