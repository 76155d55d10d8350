#include "broker/quotas/load_exchange.h"

#include <algorithm>
#include <utility>

#include "broker/quotas/limits.h"
#include "broker/refusal_text.h"

namespace weir::broker {
namespace {

constexpr api::SecurityKind kLoad = api::SecurityKind::load;

Shares shares_of(const std::map<auth::QuotaId, Reports>& budgets, std::size_t sharers) {
  Shares shares{.unreported = share_of({}, sharers)};
  for (const auto& [budget, reports] : budgets)
    shares.reported.emplace(budget, share_of(reports, sharers));
  return shares;
}

}  // namespace

LoadExchange::LoadExchange(const BrokerParts& parts, Quotas& quotas)
    : engine_(parts.engine),
      given_(parts.given),
      log_(parts.log),
      quotas_(quotas),
      writes_(parts.metrics.counter("weir_quota_load_writes_total",
                                    "Commands that were written to share the quotas")),
      stopped_(parts.engine.loop()),
      scope_(parts.engine.loop()) {}

void LoadExchange::start(std::function<Incarnation()> self) {
  self_ = std::move(self);
  scope_.spawn(run());
}

void LoadExchange::stop() {
  stopping_ = true;
  stopped_.notify_all();
}

rt::Task<void> LoadExchange::run() {
  rt::Loop& loop = engine_.loop();
  while (!stopping_) {
    const Stored stored = read();
    const bool shared = scope_is_cluster();
    quotas_.set_shares(shared ? shares_of(stored.budgets, sharers()) : Shares());
    api::SecurityChange change;
    if (loop.now() >= next_write_ && is_live(self_())) change = changes_to(stored);
    if (change.writes.empty())
      co_await stopped_.wait_until(loop.now() + (shared ? kShareInterval : kScopeInterval));
    else
      co_await write(std::move(change));
  }
}

bool LoadExchange::scope_is_cluster() const {
  return config::broker_value({given_, engine_.catalog(), engine_.node_id()}, "quota.scope") ==
         "cluster";
}

std::size_t LoadExchange::sharers() const {
  return scope_is_cluster() ? engine_.catalog().brokers().size() : 1;
}

bool LoadExchange::is_live(Incarnation broker) const {
  return std::ranges::count(engine_.catalog().brokers(), broker, &api::BrokerInfo::incarnation) > 0;
}

LoadExchange::Stored LoadExchange::read() {
  const MonoTime now = engine_.loop().now();
  const Incarnation self = self_();
  Stored stored;
  std::map<Incarnation, MonoTime> gone;
  for (const auto& [key, value] : engine_.security().records(kLoad)) {
    std::optional<auth::LoadReport> report = auth::load_report_of(key, value);
    if (!report) continue;
    if (!is_live(report->broker)) {
      const MonoTime since = gone_since_.try_emplace(report->broker, now).first->second;
      gone.emplace(report->broker, since);
      report->load.wants_more = false;
      if (now - since >= kGoneLoadCounts) {
        stored.leftovers.push_back(key);
        continue;
      }
    }
    Reports& reports = stored.budgets[std::move(report->budget)];
    if (report->broker == self)
      reports.own = report->load;
    else
      reports.others.push_back(report->load);
  }
  gone_since_ = std::move(gone);
  return stored;
}

api::SecurityChange LoadExchange::changes_to(const Stored& stored) {
  const Incarnation self = self_();
  const std::size_t brokers = sharers();
  api::SecurityChange change;
  if (engine_.catalog().brokers().front().incarnation == self) {
    change.writes.reserve(stored.leftovers.size());
    for (const std::string& key : stored.leftovers) change.writes.push_back({kLoad, key, {}});
  }
  std::map<auth::QuotaId, auth::Load> loads;
  if (brokers > 1) loads = quotas_.loads(engine_.loop().now(), reported_load_min(brokers));
  const auto bytes_of = [&](const auth::QuotaId& budget) {
    return load_key(self, budget).size() + api::kSecurityRecordBytes;
  };
  std::size_t bytes = 0;
  for (const auto& [budget, reports] : stored.budgets) {
    if (!reports.own) continue;
    loads.try_emplace(budget);
    bytes += bytes_of(budget);
  }
  const Reports none;
  for (const auto& [budget, measured] : loads) {
    const auto found = stored.budgets.find(budget);
    const Reports& reports = found == stored.budgets.end() ? none : found->second;
    const std::optional<auth::Load> due = report_for(measured, reports, brokers);
    if (due == reports.own) continue;
    if (!reports.own && (bytes += bytes_of(budget)) > kReportBytesMax) continue;
    change.writes.push_back(
        {kLoad, load_key(self, budget), due ? std::optional(load_value(*due)) : std::nullopt});
  }
  return change;
}

rt::Task<void> LoadExchange::write(api::SecurityChange change) {
  writes_.add();
  const api::Outcome outcome =
      co_await engine_.security().change(std::move(change), engine_.loop().now() + kReportWaitMax);
  next_write_ = engine_.loop().now() + (outcome.ok() ? kReportPause : kReportWaitMax);
  if (std::exchange(failing_, !outcome.ok()) || outcome.ok() || stopping_) co_return;
  log_.warn(
      "load_not_reported",
      {{"error", outcome.failure ? describe(*outcome.failure) : refusal_text(outcome.refusal)},
       {"effect", "the brokers keep their present shares of the quotas"}});
}

}  // namespace weir::broker
