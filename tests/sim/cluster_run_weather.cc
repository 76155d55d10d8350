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

void ClusterRun::found_with_late_clock() {
  // The trial wants no other wrong clock, and no death that it does not know of.
  const ClusterOptions& options = cluster_->options();
  if (options.start_clock_error != 0s || options.life || world_.random().below(2) != 0) return;
  clients_ = &world_.start_node({.host = "founder"});
  if (!run_task(try_late_clock(clients_->make<Caller>(*cluster_, *clients_)), kRunMax * 2))
    checker_.report(Violation::stuck, "the founding with a late clock did not end");
  cluster_->kill(0);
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
  const bool files = cluster_->options().backend == Backend::files;
  auto* trial = files ? try_full_disk : try_long_outage;
  if (draw > (files ? 7 : 12)) return;
  if (draw < 2) trial = try_large_command;
  if (draw > 8) trial = try_slow_comeback;
  if (!run_task(trial(*admin_caller_), kRunMax * 2))
    checker_.report(Violation::stuck, "a trial did not end");
}

void ClusterRun::weather_storm() {
  const MonoTime end = world_.now() + kStormTime;
  while (world_.now() < end && run_for(nemesis_->strike_slowly())) continue;
}

}  // namespace weir::sim
