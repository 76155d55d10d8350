// Proposal: a command on its way to the commit log, and the sink that hears what became of it.
//
// Tested in command_queue_test.cc and proposer_test.cc.
#pragma once

#include <optional>
#include <variant>

#include "base/result.h"
#include "state/command.h"
#include "state/commands/append_spans.h"
#include "state/commands/end_transaction.h"
#include "state/entry.h"
#include "state/limits.h"
#include "state/state.h"

namespace weir::engine {

/// Later feature levels only add tagged fields, so one encoding is right at every level.
inline constexpr std::int16_t kCommandVersion = api::kFeatureLevelNewest;

template <class Command>
SharedBytes encode_body(const Command& command) {
  return state::encode_command(command, FeatureLevel(kCommandVersion)).body;
}

/// A command before it has a number.
struct Proposal {
  std::uint16_t type = 0;
  /// The body is the encoded command. It is empty for a command with inline spans, which is encoded
  /// once its place in an entry is known.
  SharedBytes body;
  std::optional<std::variant<state::command::AppendSpans, state::command::EndTransaction>>
      inline_spans;
  /// These records travel inside the entry.
  BytesChain inline_data;
  /// The command names an object by the proposing incarnation. Under another incarnation it would
  /// name an object that does not exist.
  bool names_own_object = false;
  /// The command must not outlive the registration. After this broker was away for a whole session,
  /// it could undo what its client has done elsewhere.
  bool dies_with_incarnation = false;
  /// `Proposer::propose` takes the command back when its deadline has passed, as soon as that is
  /// safe.
  bool dies_at_deadline = false;
};

/// A sink receives the outcome of one command. It is called once, on the engine's loop, often from
/// within the fold, and may not suspend.
class ProposalSink {
 public:
  virtual ~ProposalSink() = default;
  virtual void on_outcome(const state::CommandOutcome& outcome) = 0;
  /// Reports that the log has no room for the command, which will never be applied.
  virtual void on_failure(const Error& error) = 0;
  /// An abandoned command is dropped without a report once it cannot land any more.
  virtual bool abandoned() const { return false; }
};

/// Makes a proposal of a command whose encoding does not depend on its place in an entry.
template <class Command>
Proposal make_proposal(const Command& command) {
  Proposal proposal;
  proposal.type = Command::kType;
  proposal.body = encode_body(command);
  return proposal;
}

}  // namespace weir::engine
