#include "engine/upkeep/settled_clock.h"

#include "state/limits.h"

namespace weir::engine {

namespace {
/// What a clock may gain between two readings without having jumped.
constexpr std::int64_t kDriftMaxMs = 5'000;
}  // namespace

std::int64_t SettledClock::read(WallMillis wall, MonoTime now) {
  const std::int64_t now_ms = (now - MonoTime()) / 1ms;
  const std::int64_t lead = wall.value - now_ms;
  if (lead - lead_ms_ > kDriftMaxMs) jumped_at_ms_ = now_ms;
  lead_ms_ = lead;
  const std::int64_t told = told_lead_ms_.value_or(lead);
  const bool held = lead - told > kDriftMaxMs && lead - told <= state::kClockStepMaxMs &&
                    now_ms - jumped_at_ms_ < state::kClockSettleMs;
  told_lead_ms_ = held ? told : lead;
  return now_ms + *told_lead_ms_;
}

}  // namespace weir::engine
