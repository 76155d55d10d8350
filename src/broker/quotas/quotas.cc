#include "broker/quotas/quotas.h"

#include <algorithm>
#include <string>

namespace weir::broker {
namespace {

using auth::QuotaKind;

WindowShape window_shape(const config::Sources& sources, QuotaKind kind) {
  const std::string prefix =
      kind == QuotaKind::controller_mutation_rate ? "controller.quota.window." : "quota.window.";
  const std::int64_t samples = config::broker_integer(sources, prefix + "num");
  const std::int64_t seconds = samples * config::broker_integer(sources, prefix + "size.seconds");
  const Duration length = std::min<std::int64_t>(seconds, kWindowMax / 1s) * 1s;
  // With one sample there would be no full one to average over.
  const std::int64_t kept = std::clamp<std::int64_t>(samples, 2, kWindowSamplesMax);
  return {static_cast<std::size_t>(kept), length / kept};
}

}  // namespace

Quotas::Quotas(const BrokerParts& parts) : security_(parts.engine.security()), log_(parts.log) {
  const config::Sources sources{parts.given, parts.engine.catalog(), parts.engine.node_id()};
  kinds_.reserve(auth::kQuotaKinds);
  for (std::size_t i = 0; i < auth::kQuotaKinds; ++i) {
    const auto kind = static_cast<QuotaKind>(i);
    const std::string labels = "quota=\"" + std::string(to_string(kind)) + "\"";
    kinds_.push_back(
        {BudgetTable(kind, window_shape(sources, kind)),
         parts.metrics.counter("weir_throttled_requests_total",
                               "Requests and connections that a quota delayed", labels),
         parts.metrics.counter("weir_throttled_milliseconds_total",
                               "Time that quotas made clients wait", labels)});
  }
  follow();
}

void Quotas::follow() {
  const std::uint64_t version = security_.version(api::SecurityKind::quota);
  if (std::exchange(version_, version) == version) return;
  auth::QuotaRules rules;
  for (const auto& [key, value] : security_.records(api::SecurityKind::quota))
    if (auto quota = auth::quota_of_record(key, value)) rules.add(std::move(*quota));
  const std::lock_guard lock(mutex_);
  std::swap(rules_, rules);
  for (std::size_t i = 0; i < auth::kQuotaKinds; ++i) {
    in_force_[i] = rules_.has(static_cast<QuotaKind>(i));
    if (!in_force_[i]) kinds_[i].budgets.clear();
  }
}

std::optional<Quotas::Found> Quotas::find(const QuotaUse& use) {
  std::optional<auth::QuotaMatch> match = rules_.find(use.kind, use.client);
  if (!match) return std::nullopt;
  Budget& budget = kinds_[std::to_underlying(use.kind)].budgets.use(match->group, use.now);
  budget.set_quota(match->value, shares_.of(match->group, use.kind));
  return Found{std::move(match->group), budget};
}

void Quotas::add(const QuotaUse& use) {
  const std::lock_guard lock(mutex_);
  if (const auto found = find(use)) found->budget.add(use.amount);
}

Duration Quotas::charge_by(Duration (Budget::*how)(double), const QuotaUse& use) {
  std::unique_lock lock(mutex_);
  const std::optional<Found> found = find(use);
  if (!found) return 0ms;
  const bool was_throttled = found->budget.is_throttled();
  const Duration delay = (found->budget.*how)(use.amount);
  if (delay == 0ms || was_throttled) return delay;
  const std::optional<std::uint64_t> left_out = lines_.take(use.now);
  lock.unlock();
  if (left_out)
    log_.info("client_throttled", {{"quota", to_string(use.kind)},
                                   {"entity", to_string(found->group)},
                                   {"more_not_logged", *left_out}});
  return delay;
}

std::optional<double> Quotas::portion(const QuotaUse& use) {
  const std::lock_guard lock(mutex_);
  const std::optional<Found> found = find(use);
  return found ? std::optional(found->budget.portion()) : std::nullopt;
}

void Quotas::set_shares(Shares shares) {
  const std::lock_guard lock(mutex_);
  std::swap(shares_, shares);
}

std::map<auth::QuotaId, auth::Load> Quotas::loads(MonoTime now, double used_min) {
  std::map<auth::QuotaId, auth::Load> found;
  const std::lock_guard lock(mutex_);
  for (OfKind& of_kind : kinds_) of_kind.budgets.collect_loads(now, used_min, found);
  return found;
}

void Quotas::impose(QuotaKind kind, Duration delay, Duration& throttle) {
  if (delay <= throttle) return;
  const OfKind& of_kind = kinds_[std::to_underlying(kind)];
  if (throttle == 0ms) of_kind.throttled_requests.add();
  of_kind.throttled_ms.add(static_cast<std::uint64_t>((delay - throttle) / 1ms));
  throttle = delay;
}

}  // namespace weir::broker
