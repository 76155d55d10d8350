// Quotas: the quotas of the cluster, and what this broker's clients have used of them.
//
// It is made on the engine's loop, and `follow` is called there. Any thread may call the rest. A
// kind for which no quota is set costs one atomic load; the others share a lock.
// Tests: handlers/quotas_test.cc.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "api/security.h"
#include "auth/quota_rules.h"
#include "broker/broker.h"
#include "broker/line_allowance.h"
#include "broker/quotas/budget_table.h"

namespace weir::broker {

struct QuotaUse {
  auth::QuotaKind kind{};
  auth::QuotaClient client;
  double amount = 0;
  MonoTime now;
};

class Quotas {
 public:
  /// All that `parts` refers to outlives this object.
  explicit Quotas(const BrokerParts& parts);

  /// Reads the stored quotas if they have changed. What has been used stays counted.
  void follow();
  bool has(auth::QuotaKind kind) const {
    return in_force_[std::to_underlying(kind)].load(std::memory_order_relaxed);
  }

  /// These do what `Budget` says of them. A client without a quota has no delay and no portion.
  void add(const QuotaUse& use);
  Duration charge(const QuotaUse& use) { return charge_by(&Budget::charge, use); }
  Duration try_charge(const QuotaUse& use) { return charge_by(&Budget::try_charge, use); }
  std::optional<double> portion(const QuotaUse& use);

  /// Raises the throttle of a request to `delay`, and counts that in the metrics. Of several quotas
  /// the longest delay counts.
  void impose(auth::QuotaKind kind, Duration delay, Duration& throttle);

  /// These serve LoadExchange. Until shares are set, this broker has each quota to itself.
  void set_shares(Shares shares);
  std::map<auth::QuotaId, auth::Load> loads(MonoTime now, double used_min);

 private:
  struct OfKind {
    BudgetTable budgets;
    Counter& throttled_requests;
    Counter& throttled_ms;
  };
  struct Found {
    auth::QuotaEntity group;
    Budget& budget;
  };
  /// The caller holds the lock.
  std::optional<Found> find(const QuotaUse& use);
  Duration charge_by(Duration (Budget::*how)(double), const QuotaUse& use);

  const api::SecurityApi& security_;
  Logger& log_;
  std::uint64_t version_ = 0;
  std::array<std::atomic<bool>, auth::kQuotaKinds> in_force_{};

  std::mutex mutex_;
  auth::QuotaRules rules_;
  Shares shares_;
  std::vector<OfKind> kinds_;
  LineAllowance lines_{{.burst = 10, .refill = 10s}};
};

}  // namespace weir::broker
