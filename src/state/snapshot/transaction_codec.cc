#include "state/snapshot/transaction_codec.h"

#include <utility>

#include "state/snapshot/group_codec.h"

namespace weir::state {
namespace {

using serial::Form;
using serial::Reader;
using serial::Writer;

void write_pair(Writer& out, api::ProducerPair pair) {
  out.varlong(pair.id.value);
  out.varint(pair.epoch.value);
}

api::ProducerPair read_pair(Reader& in) {
  const ProducerId id(in.varlong("pair.id"));
  const std::int32_t epoch = in.varint("pair.epoch");
  if (std::in_range<std::int16_t>(epoch)) return {id, ProducerEpoch(narrow<std::int16_t>(epoch))};
  in.fail_value("pair.epoch");
  return {};
}

/// A row of a partition begins with its producer, its partition and its first offset there.
void write_start(Writer& out, ProducerId producer, const api::PartitionRef& at, Offset first) {
  out.varlong(producer.value);
  out.raw(at.topic.view());
  out.varint(at.partition.value);
  out.varlong(first.value);
}

OpenPartitionRow read_start(Reader& in) {
  OpenPartitionRow row;
  row.producer = ProducerId(in.varlong("transaction.producer"));
  row.at.topic = in.uuid("transaction.topic");
  row.at.partition = PartitionIndex(in.varint("transaction.partition"));
  row.first = Offset(in.varlong("transaction.first"));
  return row;
}

/// Whether the partition exists and has given out this offset.
bool has_offset(const Tables& tables, Slot partition, Offset offset) {
  return partition != kNoSlot && offset.value >= 0 && offset < tables.partitions[partition].end();
}

}  // namespace

void write_unit(Writer& out, const TransactionalId& id) {
  out.string(Form::compact, id.name, "transaction.id");
  write_pair(out, id.current);
  write_pair(out, id.previous);
  out.varint(id.timeout_ms);
  out.uvarint(id.open ? 1 : 0);
  out.uvarint(std::to_underlying(id.outcome));
  out.uvarint(id.opened.value);
  out.uvarint(id.began.value);
  out.varlong(id.began_ms);
  out.uvarint(id.changed.value);
}

bool restore_transactional_id(Reader& in, Tables& tables) {
  TransactionalId id;
  id.name = in.string(Form::compact, "transaction.id");
  id.current = read_pair(in);
  id.previous = read_pair(in);
  id.timeout_ms = in.varint("transaction.timeout_ms");
  id.open = in.uvarint("transaction.open") != 0;
  const std::uint64_t outcome = in.uvarint("transaction.outcome");
  id.opened = Position(in.uvarint("transaction.opened"));
  id.began = Position(in.uvarint("transaction.began"));
  id.began_ms = in.varlong("transaction.began_ms");
  id.changed = Position(in.uvarint("transaction.changed"));
  if (!in.ok() || outcome > std::to_underlying(api::TransactionState::aborted)) return false;
  id.outcome = static_cast<api::TransactionState>(outcome);
  const api::ProducerPair pair = id.current;
  TransactionTable& ids = tables.transactions;
  if (id.outcome == api::TransactionState::open || !pair.is_set() ||
      pair.id.value >= tables.meta->next_producer_id || pair.epoch.value < 0 ||
      pair.epoch.value > kTransactionEpochMax || ids.find(id.name) || ids.find(pair.id) ||
      std::max({id.opened, id.began, id.changed}) > tables.meta->position ||
      (id.open && ids.open_count() == api::kOpenTransactionsMax))
    return false;
  ids.add(tables.ledger, std::move(id));
  return true;
}

void write_unit(Writer& out, const OpenPartitionRow& row) {
  write_start(out, row.producer, row.at, row.first);
}

bool restore_open_partition(Reader& in, Tables& tables) {
  const OpenPartitionRow row = read_start(in);
  const Slot partition = tables.topics.partition_slot(row.at);
  OpenPartitions& open = tables.open_partitions;
  return in.ok() && has_offset(tables, partition, row.first) &&
         tables.transactions.is_open(row.producer) &&
         open.count_of(row.producer) < api::kPartitionsPerTransactionMax &&
         open.add(tables.ledger, partition, row);
}

void write_unit(Writer& out, const std::string& group, const PendingOffset& offset) {
  out.varlong(offset.producer.value);
  out.uvarint(offset.turn);
  write_group_offset(out, group, offset.at, offset.values);
}

bool restore_pending_offset(Reader& in, Tables& tables) {
  PendingOffset offset;
  offset.producer = ProducerId(in.varlong("pending.producer"));
  offset.turn = in.uvarint("pending.turn");
  ReadOffset read = read_group_offset(in);
  offset.at = read.at;
  offset.values = std::move(read.values);
  offset.group = tables.groups.find_slot(read.group);
  offset.partition = tables.topics.partition_slot(read.at);
  offset.group_hash = hash64(weir::as_bytes(read.group));
  return in.ok() && offset.group != kNoSlot && offset.partition != kNoSlot &&
         std::in_range<std::int64_t>(offset.turn) && tables.transactions.is_open(offset.producer) &&
         tables.pending_offsets.restore(tables.ledger, std::move(offset));
}

void write_unit(Writer& out, const AbortedRow& row) {
  write_start(out, row.producer, row.at, row.first);
  out.varlong(row.marker.value);
}

bool restore_aborted_range(Reader& in, Tables& tables) {
  const OpenPartitionRow start = read_start(in);
  const Offset marker(in.varlong("aborted.marker"));
  const Slot partition = tables.topics.partition_slot(start.at);
  return in.ok() && has_offset(tables, partition, marker) && start.first.value >= 0 &&
         start.first < marker &&
         tables.aborted.add(tables.ledger, partition,
                            {{start.producer, start.first, marker}, start.at});
}

}  // namespace weir::state
