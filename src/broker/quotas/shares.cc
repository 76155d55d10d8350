#include "broker/quotas/shares.h"

#include <algorithm>
#include <cmath>

namespace weir::broker {
namespace {

/// A load is reported from these multiples of an even part on: the large one always, the small one
/// if another broker's load is large. A report is withdrawn only at half of that.
constexpr double kLargeLoad = 0.8;
constexpr double kSmallLoad = 0.1;
constexpr double kWithdrawal = 0.5;
/// A report is renewed when it is wrong by this much; by more while no other broker has one.
constexpr double kTolerance = 0.1;
constexpr double kToleranceAlone = 0.25;
/// Throttled clients overshoot by nature. Up to this factor they count as using exactly their part.
constexpr double kOvershoot = 1.5;
/// A modest load may grow by this factor without a delay. Otherwise it would be throttled as soon
/// as the others have taken the rest, claim a full part, and give it back, over and over.
constexpr double kHeadroom = 1.25;
/// There is no headroom while the others have used this many times the whole quota.
constexpr double kDebt = 2;

double even_part(std::size_t live_brokers) {
  return 1 / static_cast<double>(std::max<std::size_t>(live_brokers, 1));
}

/// Returns what this broker gets if it wants all that it can.
double fair_part(const std::vector<auth::Load>& others) {
  std::vector<double> modest;
  for (const auth::Load& load : others)
    if (!load.wants_more) modest.push_back(load.used);
  std::ranges::sort(modest);
  double left = 1;
  auto takers = static_cast<double>(others.size() + 1);
  for (const double used : modest) {
    if (used >= left / takers) break;
    left -= used;
    --takers;
  }
  return left / takers;
}

}  // namespace

Share Shares::of(const auth::QuotaEntity& group, auth::QuotaKind kind) const {
  if (reported.empty()) return unreported;
  const auto found = reported.find({group, kind});
  return found == reported.end() ? unreported : found->second;
}

Share share_of(const Reports& reports, std::size_t live_brokers) {
  const double even = even_part(live_brokers);
  double used = 0;
  for (const auth::Load& load : reports.others) used += load.used;
  double burst = 1 - used;
  if (used < kDebt) {
    const double modest = reports.own && !reports.own->wants_more ? reports.own->used : 0;
    burst = std::max({burst, kHeadroom * modest, 2 * kSmallLoad * even});
  }
  const double rate = fair_part(reports.others);
  return {rate, std::min({burst, rate, reports.own ? 1 : even})};
}

std::optional<auth::Load> report_for(auth::Load measured, const Reports& reports,
                                     std::size_t live_brokers) {
  if (live_brokers < 2) return std::nullopt;
  const double even = even_part(live_brokers);
  const bool contended = std::ranges::any_of(reports.others, [&](const auth::Load& load) {
    return load.wants_more || load.used >= kLargeLoad * even;
  });
  const double least = (contended ? kSmallLoad : kLargeLoad) * (reports.own ? kWithdrawal : 1);
  if (!measured.wants_more && measured.used < least * even) return std::nullopt;
  const double fair = fair_part(reports.others);
  if (measured.wants_more && measured.used < kOvershoot * fair) measured.used = fair;
  measured.used = std::min(measured.used, auth::kLoadMax);
  if (!reports.own || reports.own->wants_more != measured.wants_more) return measured;
  const double tolerance =
      (reports.others.empty() ? kToleranceAlone : kTolerance) * std::max(reports.own->used, even);
  return std::abs(measured.used - reports.own->used) > tolerance ? measured : *reports.own;
}

double reported_load_min(std::size_t live_brokers) {
  return kSmallLoad * kWithdrawal * even_part(live_brokers);
}

}  // namespace weir::broker
