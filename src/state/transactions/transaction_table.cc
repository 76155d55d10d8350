#include "state/transactions/transaction_table.h"

namespace weir::state {
namespace {

std::uint64_t index_hash(std::string_view name) { return hash64(weir::as_bytes(name)); }
std::uint64_t index_hash(ProducerId id) { return mix(static_cast<std::uint64_t>(id.value)); }

std::pair<Position, ProducerId> place_of(const TransactionalId& id) {
  return {id.open ? id.began : id.changed, id.current.id};
}

}  // namespace

Hash128 hash_of(const TransactionalId& id) {
  HashWords words;
  words.add(std::string_view(id.name));
  for (const api::ProducerPair& pair : {id.current, id.previous})
    words.add(pair.id.value).add(std::int64_t{pair.epoch.value});
  words.add(std::int64_t{id.timeout_ms}).add(std::uint64_t{id.open});
  words.add(std::uint64_t{std::to_underlying(id.outcome)});
  words.add(id.opened.value).add(id.began.value).add(id.began_ms).add(id.changed.value);
  return words.finish(UnitKind::transactional_id);
}

api::TransactionSummary summary_of(const TransactionalId& id) {
  return {.id = id.name,
          .pair = id.current,
          .state = id.open ? api::TransactionState::open : id.outcome,
          .timeout_ms = id.timeout_ms,
          .began_ms = id.began_ms};
}

api::Refusal judge_pair(const TransactionalId* id, api::ProducerPair pair) {
  if (id == nullptr || !pair.is_set() || (pair.id != id->current.id && pair.id != id->previous.id))
    return api::Refusal::unknown_transactional_id;
  return pair == id->current ? api::Refusal::none : api::Refusal::invalid_producer_epoch;
}

Slot TransactionTable::slot_of(ProducerId producer) const {
  return by_producer_.find(index_hash(producer),
                           [&](Slot slot) { return rows_[slot].current.id == producer; });
}

const TransactionalId* TransactionTable::find(ProducerId producer) const {
  const Slot slot = slot_of(producer);
  return slot == kNoSlot ? nullptr : &rows_[slot];
}

const TransactionalId* TransactionTable::find(std::string_view name) const {
  const Slot found =
      by_name_.find(index_hash(name), [&](Slot slot) { return rows_[slot].name == name; });
  return found == kNoSlot ? nullptr : &rows_[found];
}

bool TransactionTable::is_open(ProducerId producer) const {
  const TransactionalId* id = find(producer);
  return id != nullptr && id->open;
}

void TransactionTable::visit_all(const Visit& visit) const {
  const Slab<Row<TransactionalId>>& slab = rows_.slab();
  for (Slot slot = 0; slot < slab.end(); ++slot)
    if (slab[slot].live() && !visit(slab[slot].values())) return;
}

void TransactionTable::visit_in(const Order& order, const Visit& visit) const {
  for (const auto& [position, producer] : order)
    if (!visit(*find(producer))) return;
}

bool TransactionTable::make_room(Ledger& ledger, std::size_t name_bytes) {
  while (count() >= ids_max || name_bytes_ + name_bytes > kTransactionalIdBytesTotalMax) {
    if (idle_.empty()) return false;
    remove(ledger, *find(idle_.begin()->second));
  }
  return true;
}

void TransactionTable::add(Ledger& ledger, TransactionalId id) {
  name_bytes_ += id.name.size();
  const Slot slot = rows_.add(ledger, std::move(id));
  by_name_.insert(index_hash(rows_[slot].name), slot,
                  [&](Slot other) { return index_hash(rows_[other].name); });
  link(slot);
}

void TransactionTable::edit(Ledger& ledger, const TransactionalId& id,
                            const std::function<void(TransactionalId&)>& change) {
  const Slot slot = slot_of(id.current.id);
  unlink(slot);
  rows_.edit(ledger, slot, change);
  link(slot);
}

void TransactionTable::remove(Ledger& ledger, const TransactionalId& id) {
  const Slot slot = slot_of(id.current.id);
  unlink(slot);
  by_name_.erase(index_hash(id.name), slot,
                 [&](Slot other) { return index_hash(rows_[other].name); });
  name_bytes_ -= id.name.size();
  rows_.remove(ledger, slot);
}

void TransactionTable::link(Slot slot) {
  const TransactionalId& id = rows_[slot];
  by_producer_.insert(index_hash(id.current.id), slot,
                      [&](Slot other) { return index_hash(rows_[other].current.id); });
  (id.open ? open_ : idle_).insert(place_of(id));
}

void TransactionTable::unlink(Slot slot) {
  const TransactionalId& id = rows_[slot];
  by_producer_.erase(index_hash(id.current.id), slot,
                     [&](Slot other) { return index_hash(rows_[other].current.id); });
  (id.open ? open_ : idle_).erase(place_of(id));
}

}  // namespace weir::state
