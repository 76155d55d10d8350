// The phases that only the workload `weather` has.
#include "tests/sim/cluster_run.h"
#include "tests/sim/trials.h"

namespace weir::sim {

void ClusterRun::try_store_without_conditions() {
  S3Bucket::Flaws& flaws = cluster_->bucket().flaws();
  bool& flaw = world_.random().below(2) == 0 ? flaws.ignores_if_none_match : flaws.ignores_if_match;
  flaw = true;
  cluster_->start(0);
  world_.run_while([this] { return !cluster_->start_failure(0) && !cluster_->serving(0); },
                   kRecoveryMax);
  const std::optional<Error> failure = cluster_->start_failure(0);
  if (!failure || !failure->is(ErrorCode::unsupported))
    checker_.report(Violation::unfit_store, "a store that ignores a condition was not turned away");
  cluster_->kill(0);
  flaw = false;
}

void ClusterRun::add_committer() {
  const std::optional<TopicId> topic = add_lasting_topic("of-the-committer", 1);
  if (!topic) return;
  Caller& caller = clients_->make<Caller>(*cluster_, *clients_);
  committer_ = &clients_->make<Committer>(caller, PartitionRef{*topic, PartitionIndex(0)});
  start_client(*clients_, *committer_);
}

void ClusterRun::run_trial() {
  if (!run_while([this] { return !cluster_->all_ready(); }, kRecoveryMax))
    return checker_.report(Violation::stuck, "not all brokers became ready in fair weather");
  // Large commands are rare, for one costs as much as a whole run.
  const std::uint64_t draw = world_.random().below(16);
  if (draw > 6) return;
  const bool files = cluster_->options().backend == Backend::files;
  auto* trial = files ? try_full_disk : try_long_outage;
  if (draw == 0) trial = try_large_command;
  if (!run_task(trial(*admin_caller_), kRunMax * 2))
    checker_.report(Violation::stuck, "a trial did not end");
}

void ClusterRun::weather_storm() {
  const MonoTime end = world_.now() + kStormTime;
  while (world_.now() < end && run_for(nemesis_->strike_slowly())) continue;
}

}  // namespace weir::sim
