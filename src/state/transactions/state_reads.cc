// The functions of State that read transactions.
#include <algorithm>

#include "state/state.h"
#include "state/tables.h"

namespace weir::state {

const TransactionTable& State::transactions() const { return tables_->transactions; }

std::vector<api::OpenPartition> State::open_partitions(ProducerId producer) const {
  return tables_->open_partitions.list(producer);
}

std::vector<std::string> State::pending_groups(ProducerId producer) const {
  std::vector<std::string> groups;
  Slot last = kNoSlot;
  for (const PendingOffset* offset : tables_->pending_offsets.list(producer))
    if (std::exchange(last, offset->group) != offset->group)
      groups.push_back(tables_->groups.group(offset->group)->id);
  std::ranges::sort(groups);
  return groups;
}

bool State::has_pending_offset(Slot group, const api::PartitionRef& at) const {
  const PendingOffsets& pending = tables_->pending_offsets;
  return pending.count() > 0 && pending.has(group, tables_->topics.partition_slot(at));
}

bool State::has_aborted(api::PartitionRef at) const {
  bool found = false;
  visit_aborted(at, Offset(0), [&](const AbortedRange&) {
    found = true;
    return false;
  });
  return found;
}

std::optional<AbortedRange> State::aborted_at(api::PartitionRef at, ProducerId producer,
                                              Offset offset) const {
  return tables_->aborted.find(tables_->topics.partition_slot(at), producer, offset);
}

void State::visit_aborted(api::PartitionRef at, Offset from,
                          const std::function<bool(const AbortedRange&)>& visit) const {
  tables_->aborted.visit(tables_->topics.partition_slot(at), from, visit);
}

}  // namespace weir::state
