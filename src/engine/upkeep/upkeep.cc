#include "engine/upkeep/upkeep.h"

#include <memory>

#include "engine/upkeep/truncation_job.h"

namespace weir::engine {

Upkeep::Upkeep(Parts parts, const Options& options)
    : pacer_(parts.loop,
             {options.maintenance.requests_per_second, options.maintenance.bytes_per_second},
             std::move(parts.busy)),
      turn_(parts.loop),
      guard_({.loop = parts.loop,
              .store = parts.store,
              .follower = parts.follower,
              .logger = parts.logger,
              .metrics = parts.metrics},
             options.maintenance.horizon_interval),
      waste_(parts.follower, space_),
      context_{.loop = parts.loop,
               .store = parts.store,
               .log = parts.log,
               .follower = parts.follower,
               .proposer = parts.proposer,
               .workers = parts.workers,
               .options = options,
               .pacer = pacer_,
               .turn = &turn_,
               .logger = parts.logger,
               .metrics = parts.metrics,
               .guard = guard_,
               .space = space_,
               .waste = waste_},
      digests_(context_),
      runner_(context_),
      clock_(runner_.add(std::make_unique<ClockJob>(context_))) {
  runner_.add(std::make_unique<TruncationJob>(context_, digests_, parts.snapshotter));
}

void Upkeep::on_folded(const state::EntryView& entry) {
  digests_.on_folded(entry);
  clock_.on_folded(entry);
  waste_.on_folded(entry);
}

std::vector<api::Status> Upkeep::status(const std::vector<api::Status>& others) const {
  std::vector<api::Status> jobs = runner_.status();
  jobs.insert(jobs.end() - 1, others.begin(), others.end());
  return jobs;
}

}  // namespace weir::engine
