// How brokers divide a quota under `quota.scope=cluster`, and what they must tell each other.
//
// A broker that says nothing about a budget may use an even part of its quota, so light use costs
// no writes. It reports when it comes near that part, or when another broker has and so counts on
// the rest. Brokers that report get what they use, and those that want more split what is left
// (max-min fairness). What was used elsewhere is missing here until it has left the window there,
// so a client gains nothing by moving. Pure functions; all numbers are parts of the quota.
// Tests: load_exchange_test.cc.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "auth/load_report.h"

namespace weir::broker {

struct Share {
  /// This broker's part of the rate, which is never zero.
  double rate = 1;
  /// The part of a window's worth that it may have used by now. It is less than `rate` while others
  /// have used more than theirs, and may even be negative.
  double burst = 1;
};

struct Shares {
  std::map<auth::QuotaId, Share> reported;
  /// The share of each budget that nobody reports.
  Share unreported;

  Share of(const auth::QuotaEntity& group, auth::QuotaKind kind) const;
};

/// What is stored about one budget.
struct Reports {
  std::optional<auth::Load> own;
  std::vector<auth::Load> others;
};

Share share_of(const Reports& reports, std::size_t live_brokers);

/// Returns what this broker's report should be. It stays as it is unless the difference matters.
std::optional<auth::Load> report_for(auth::Load measured, const Reports& reports,
                                     std::size_t live_brokers);
/// A smaller load is never reported, unless its clients want more.
double reported_load_min(std::size_t live_brokers);

}  // namespace weir::broker
