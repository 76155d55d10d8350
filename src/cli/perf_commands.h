// `weir perf …`: loads a cluster and measures it; the load itself is in `perf`.
//
// Tests: tests/e2e/test_command_line.py.
#pragma once

#include "cli/session.h"
#include "perf/end_to_end.h"
#include "perf/load.h"

namespace weir::cli {

/// A subcommand that opens connections of its own, beside those of the session's cluster. What it
/// is handed outlives its task.
struct PerfCommand {
  CommandSpec spec;
  rt::Task<ExitStatus> (*run)(Session& session, rt::Network& network) = nullptr;
};

/// Returns all `weir perf` commands, in the order of --help.
std::vector<PerfCommand> perf_commands();

rt::Task<ExitStatus> perf_produce(Session& session, rt::Network& network);
rt::Task<ExitStatus> perf_consume(Session& session, rt::Network& network);
rt::Task<ExitStatus> perf_e2e(Session& session, rt::Network& network);
rt::Task<ExitStatus> perf_connect(Session& session, rt::Network& network);

/// Reads the options of `weir perf produce` and `weir perf e2e`. Errors: invalid_argument.
Result<perf::ProduceOptions> perf_produce_options(const Session& session);
/// Reads --bytes and --duration; if neither is given, `fallback` is the duration. Errors:
/// invalid_argument.
Result<perf::Amount> perf_amount(const Settings& settings, std::optional<Duration> fallback);
/// Reads --timeout; `forever` counts as a day.
Duration perf_timeout(const Settings& settings);

/// What is printed of a run. `what` is the subcommand.
struct PerfReport {
  std::string_view what;
  /// What is counted: "records" or "connections".
  std::string_view unit = "records";
  const perf::Outcome& outcome;
  /// In an end-to-end run, the producer's outcome, which times the acknowledgements.
  const perf::Outcome* produced = nullptr;
};
Result<void> print_perf(Session& session, const PerfReport& report);

}  // namespace weir::cli
