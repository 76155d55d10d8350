// `weir txn …`: transactions, and the readers that they hold up.
//
// Tests: txn_commands_test.cc, tests/e2e/test_txn_commands.py.
#pragma once

#include "cli/session.h"

namespace weir::cli {

rt::Task<ExitStatus> list_transactions(Session& session);
rt::Task<ExitStatus> describe_transactions(Session& session);
rt::Task<ExitStatus> abort_transactions(Session& session);
rt::Task<ExitStatus> show_blockers(Session& session);

}  // namespace weir::cli
