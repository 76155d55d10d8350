// How the four tables of transactions are written in a snapshot, and restored.
//
// Private to snapshot/; rules as in unit_codec.h. The `restore_` functions read one unit into the
// tables, and return false if it contradicts them. Topics, groups and the ids come first.
//
// Tests: transactions/transactions_golden_test.cc.
#pragma once

#include <string>

#include "serial/reader.h"
#include "serial/writer.h"
#include "state/tables.h"

namespace weir::state {

void write_unit(serial::Writer& out, const TransactionalId& id);
void write_unit(serial::Writer& out, const OpenPartitionRow& row);
void write_unit(serial::Writer& out, const std::string& group, const PendingOffset& offset);
void write_unit(serial::Writer& out, const AbortedRow& row);

bool restore_transactional_id(serial::Reader& in, Tables& tables);
bool restore_open_partition(serial::Reader& in, Tables& tables);
bool restore_pending_offset(serial::Reader& in, Tables& tables);
bool restore_aborted_range(serial::Reader& in, Tables& tables);

}  // namespace weir::state
