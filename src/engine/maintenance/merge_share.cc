#include "engine/maintenance/merge_share.h"

#include <algorithm>

#include "base/hash.h"
#include "engine/maintenance/span_age.h"

namespace weir::engine {

Claim claim_on_flush(const state::State& state, const state::NumberedSpan& span,
                     const MergeShare& share) {
  const Claim by_partition = share.has_partition ? Claim::own : Claim::none;
  if (!share.stripes) return by_partition;
  const std::int64_t now = state.clock_ms();
  const std::int64_t age_ms = now - std::min(now, committed_ms(state, span).value_or(now));
  if (age_ms >= share.compacted_from_ms) return by_partition;

  const Stripes& stripes = *share.stripes;
  const std::uint64_t stripe = span.object_number / stripes.objects;
  const auto turn = static_cast<std::uint64_t>(age_ms / stripes.hand_over_ms);
  if (turn == 0) return stripe % stripes.brokers == stripes.own ? Claim::own : Claim::none;
  // The clock of a quiet cluster advances in equal steps, which counting could meet in a circle.
  const std::uint64_t drawn = hash64({}, hash64({}, stripe) + turn);
  return drawn % stripes.brokers == stripes.own ? Claim::taken_over : Claim::none;
}

}  // namespace weir::engine
