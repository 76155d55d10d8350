// What became of each of the names that a command was given.
//
// Tests: commands_test.cc.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "cli/session.h"
#include "client/admin_client.h"

namespace weir::cli {

struct ReportWords {
  /// What is named: the field in JSON, as "topic".
  std::string_view thing;
  /// The word for success, such as "created".
  std::string_view done;
  /// An error that counts as success, because the wanted state already holds.
  std::optional<ErrorCode> accepted;
  Advice advice = {};
};

/// Prints a line for each outcome; failures go to standard error.
ExitStatus report(Session& session, const std::vector<client::ItemOutcome>& outcomes,
                  const ReportWords& words);

}  // namespace weir::cli
