#include "engine/maintenance/horizon_job.h"

#include "base/narrow.h"
#include "state/commands/advance_horizon.h"

namespace weir::engine {

namespace {
constexpr int kQuietAdvancesMax = 2;
/// No segment is born before this position.
constexpr Position kFirstRegistration{1};
}  // namespace

rt::Task<bool> HorizonJob::holds_up_deletion() {
  for (std::uint64_t from = 0;; co_await rt::yield(context_.loop)) {
    const auto slice = context_.state().awaiting_deletion(from, kItemsPerCommandMax);
    for (const state::SegmentInfo& segment : slice)
      if (segment.object.born >= context_.state().horizon()) co_return true;
    if (slice.size() < kItemsPerCommandMax) co_return false;
    from = slice.back().number + 1;
  }
}

rt::Task<Result<bool>> HorizonJob::run_once() {
  std::optional<Position> here = context_.state().position();
  const std::optional<Position> before = std::exchange(last_, here);
  Position then = before.value_or(oldest_start(context_));
  if (!context_.uploads.empty()) then = std::min(then, *context_.uploads.begin());
  // Every broker makes its first round, even if the job belongs to another.
  const bool acts = before ? is_mine(context_, "horizon") : context_.state().counts().segments > 0;
  if (!acts || then <= std::max(context_.state().horizon(), kFirstRegistration)) co_return false;
  // A quiet cluster advances twice, so that the horizon passes all earlier uploads.
  bool quiet = advanced_at_ && *here == *advanced_at_;
  quiet_advances_ = quiet ? quiet_advances_ + 1 : 0;
  if (quiet_advances_ > kQuietAdvancesMax && !co_await holds_up_deletion()) co_return false;
  state::command::AdvanceHorizon command{.horizon = narrow<std::int64_t>(then.value)};
  auto outcome = co_await context_.proposer.propose(make_proposal(command),
                                                    context_.loop.now() + kJobProposeWait);
  if (!outcome) co_return with_context(outcome.error(), "advancing the horizon");
  advanced_at_ = context_.state().position();
  co_return false;
}

}  // namespace weir::engine
