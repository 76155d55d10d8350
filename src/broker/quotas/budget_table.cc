#include "broker/quotas/budget_table.h"

namespace weir::broker {

Budget& BudgetTable::use(const auth::QuotaEntity& group, MonoTime now) {
  auto found = entries_.find(group);
  if (found == entries_.end()) {
    bytes_ += bytes_of(group);
    make_room(now);
    found = entries_.emplace(group, Entry{Budget(kind_, shape_, now), {}}).first;
    found->second.place = order_.insert(order_.end(), &found->first);
  }
  Entry& entry = found->second;
  order_.splice(order_.end(), order_, entry.place);
  entry.budget.advance(now);
  return entry.budget;
}

void BudgetTable::collect_loads(MonoTime now, double used_min,
                                std::map<auth::QuotaId, auth::Load>& loads) {
  for (auto& [group, entry] : entries_) {
    entry.budget.advance(now);
    if (const auth::Load load = entry.budget.load(); load.wants_more || load.used >= used_min)
      loads.emplace(auth::QuotaId{group, kind_}, load);
  }
}

void BudgetTable::clear() {
  order_.clear();
  entries_.clear();
  bytes_ = 0;
}

std::size_t BudgetTable::bytes_of(const auth::QuotaEntity& group) {
  constexpr std::size_t kNodeBytes = 64;
  return kNodeBytes + sizeof(group) + sizeof(Entry) + group.user.name.size() +
         group.client_id.name.size() + group.ip.name.size();
}

void BudgetTable::make_room(MonoTime now) {
  while (!order_.empty()) {
    const auto oldest = entries_.find(*order_.front());
    oldest->second.budget.advance(now);
    if (bytes_ <= kBudgetBytesMax && !oldest->second.budget.is_idle()) return;
    bytes_ -= bytes_of(oldest->first);
    order_.pop_front();
    entries_.erase(oldest);
  }
}

}  // namespace weir::broker
