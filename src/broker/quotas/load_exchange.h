// LoadExchange: keeps this broker's reports of load in the log, and its shares by those of all.
//
// shares.h has the rules. Nothing is written while no report has to change, and all that do share
// one write. The reports of a broker that is gone count for one more window, because its clients
// come here; then the first live broker removes them. It lives on the engine's loop.
// Tests: load_exchange_test.cc.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "api/security.h"
#include "broker/broker.h"
#include "broker/quotas/quotas.h"
#include "broker/quotas/shares.h"
#include "rt/event.h"
#include "rt/scope.h"

namespace weir::broker {

class LoadExchange {
 public:
  /// All that the arguments refer to outlives this object.
  LoadExchange(const BrokerParts& parts, Quotas& quotas);

  /// `self` gives this broker's incarnation; a node id will not do, because brokers may share one.
  void start(std::function<Incarnation()> self);
  void stop();
  /// Ends soon after `stop`, or when the engine stops.
  rt::Task<void> join() { return scope_.join(); }

 private:
  struct Stored {
    std::map<auth::QuotaId, Reports> budgets;
    /// The keys of the records that no longer count.
    std::vector<std::string> leftovers;
  };

  rt::Task<void> run();
  bool scope_is_cluster() const;
  /// Returns the number of brokers that divide each quota, which is 1 under `quota.scope=broker`.
  std::size_t sharers() const;
  bool is_live(Incarnation broker) const;
  Stored read();
  api::SecurityChange changes_to(const Stored& stored);
  rt::Task<void> write(api::SecurityChange change);

  api::Engine& engine_;
  const config::StaticValues& given_;
  Logger& log_;
  Quotas& quotas_;
  std::function<Incarnation()> self_;
  Counter& writes_;
  /// When each broker that still has reports was first seen to be gone.
  std::map<Incarnation, MonoTime> gone_since_;
  MonoTime next_write_{};
  bool failing_ = false;
  bool stopping_ = false;
  rt::Event stopped_;
  rt::Scope scope_;
};

}  // namespace weir::broker
