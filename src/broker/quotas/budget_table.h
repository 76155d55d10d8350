// BudgetTable: the budgets of one kind of quota, in bounded memory.
//
// Clients choose their ids, so they can ask for any number of budgets. When the table is full, the
// budget that was used longest ago is forgotten. That never delays anybody, and gains the client
// that causes it nothing, because each of its new ids has a fresh budget anyway.
// Tests: budget_test.cc.
#pragma once

#include <cstddef>
#include <list>
#include <map>

#include "auth/quota.h"
#include "broker/quotas/budget.h"

namespace weir::broker {

class BudgetTable {
 public:
  BudgetTable(auth::QuotaKind kind, WindowShape shape) : kind_(kind), shape_(shape) {}
  BudgetTable(BudgetTable&&) = default;

  /// Finds or makes the budget of a group and advances it. It stays valid until the next call.
  Budget& use(const auth::QuotaEntity& group, MonoTime now);
  /// Adds the loads from `used_min` on, and those whose clients want more.
  void collect_loads(MonoTime now, double used_min, std::map<auth::QuotaId, auth::Load>& loads);
  void clear();
  std::size_t size() const { return entries_.size(); }

 private:
  using Order = std::list<const auth::QuotaEntity*>;
  struct Entry {
    Budget budget;
    Order::iterator place;
  };
  static std::size_t bytes_of(const auth::QuotaEntity& group);
  /// Forgets the oldest budgets while they are idle or memory is short.
  void make_room(MonoTime now);

  auth::QuotaKind kind_;
  WindowShape shape_;
  std::map<auth::QuotaEntity, Entry> entries_;
  /// Points to the keys of the entries; the one that was used last is at the end.
  Order order_;
  std::size_t bytes_ = 0;
};

}  // namespace weir::broker
