// How the `weir txn` commands write transactions. An id is text that somebody else chose: it may
// hold any bytes, and up to 32,767 of them.
//
// Tests: txn_commands_test.cc.
#pragma once

#include <boost/json/fwd.hpp>
#include <string>
#include <string_view>

#include "cli/settings.h"
#include "client/transaction_admin.h"

namespace weir::cli {

/// Makes an id printable, and cuts a long one short.
std::string short_id(std::string_view id);
/// Quotes a word where a POSIX shell needs it.
std::string shell_word(std::string_view word);
/// Returns the command that aborts the transaction, with the options by which this command reached
/// the cluster. It names the producer id if the id is long, or may be misread by a shell or a
/// person.
std::string abort_command(const client::TransactionDescription& transaction,
                          const Settings& settings);

/// Returns indented lines for the producer, the beginning and the time-out.
std::string transaction_lines(const client::TransactionDescription& transaction, WallMillis now);
/// Has the same, with the id and the state. What is not known is null.
boost::json::object transaction_json(const client::TransactionDescription& transaction,
                                     WallMillis now);

}  // namespace weir::cli
