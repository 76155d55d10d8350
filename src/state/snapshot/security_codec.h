// How the security records of one kind are written in a snapshot, and read again.
//
// Tests: state/security/security_golden_test.cc.
#pragma once

#include "serial/reader.h"
#include "serial/writer.h"
#include "state/tables.h"

namespace weir::state {

void write_unit(serial::Writer& out, const SecurityUnit& unit);
/// Adds the unit to the tables. Returns false if the fold could not have made it.
bool restore_security_unit(serial::Reader& in, Tables& tables);

}  // namespace weir::state
