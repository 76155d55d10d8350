// The commands that talk to two clusters: `weir mirror` and `weir diff`.
//
// Each option for TLS and sign-in exists twice, as --source-NAME and --target-NAME.
//
// Tests: tests/migrate.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/session.h"
#include "mirror/selection.h"

namespace weir::cli {

/// The session's cluster is the source. What the command is handed outlives its task.
struct PairCommand {
  CommandSpec spec;
  rt::Task<ExitStatus> (*run)(Session& session, client::Cluster& target) = nullptr;
  /// The first Ctrl-C only asks it to come to its end.
  bool drains = false;
};

/// Returns these commands, in the order of --help.
std::vector<PairCommand> pair_commands();

rt::Task<ExitStatus> mirror_clusters(Session& session, client::Cluster& target);
rt::Task<ExitStatus> diff_clusters(Session& session, client::Cluster& target);

enum class PairSide : std::uint8_t { source, target };

/// Returns the options for TLS and sign-in of both sides.
std::span<const OptionSpec> pair_options();
/// Returns one side's settings as a command for one cluster would have them. `addresses` is the
/// side's word on the command line.
Settings side_settings(const Settings& settings, PairSide side, const std::string& addresses);
/// Rewrites a message about one cluster, so that it names the options of this side.
std::string for_side(std::string_view message, PairSide side);
/// Prints an error of the mirror or the comparison, with the next step for the side that caused it.
void note_pair_error(const Session& session, const client::Cluster& target, const Error& error);

/// Reads the names and patterns of --NAME and --exclude-NAME.
mirror::Selection selection_of(const Settings& settings, std::string_view option);

}  // namespace weir::cli
