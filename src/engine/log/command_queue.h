// CommandQueue: the commands of one incarnation that have no outcome yet, in the order of their
// numbers. It does no I/O and calls nobody back.
//
// Whatever it admits fits an entry. A command that was offered, in a create or to another broker,
// keeps its number while that offer may land: until a local log refuses it, or an entry at its
// position is folded. Any other command may be taken out, and those behind it move up.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "engine/limits.h"
#include "engine/log/offer.h"
#include "engine/log/proposal.h"

namespace weir::engine {

struct PendingCommand {
  Proposal proposal;
  /// The sink may be null. It is shared because a command may outlast the wait of its owner.
  std::shared_ptr<ProposalSink> sink;
  MonoTime since{};
};

/// Returns what the command counts against the limit of an entry, inline records included.
std::size_t bytes_of(const Proposal& proposal);

class CommandQueue {
 public:
  enum class Which : std::uint8_t { any, with_sink };

  explicit CommandQueue(Incarnation incarnation = {}) : incarnation_(incarnation) {}

  /// Lowers what the commands of one entry may take. Call this before the first offer.
  void limit_to(std::size_t command_bytes) { bytes_max_ = command_bytes; }

  /// Appends a command. Errors: too_large; unavailable when too much is pending.
  Result<void> push(PendingCommand command);
  /// Makes `registration` command 1, and returns the commands that cannot follow it into another
  /// incarnation. Requires that no offer can still land.
  std::vector<PendingCommand> renumber(Incarnation incarnation, PendingCommand registration);

  /// Offers as many commands from the front as fit an entry. While an earlier offer may land they
  /// are the same again, so that an outage ties up no more. Requires a queue that is not empty.
  Offer offer();
  /// Offers the commands behind the first `offered` ones, as far as all of them together fit an
  /// entry. There may be none.
  Offer offer_after(std::size_t offered);
  /// The last offer was certainly not applied; earlier ones for the same position may still be.
  void offer_refused();
  /// Makes offers empty until their position is folded, which frees the commands that were offered
  /// for it. Returns false if there are none, or if offers are empty already.
  bool begin_empty_offers();
  /// The position of all offers so far is folded, so none of them can land any more.
  void position_folded();
  /// Removes the first command, which has used up its number.
  PendingCommand pop_front();

  /// Takes out the command that reports to `sink`. Returns false if none does, or if it must stay.
  bool withdraw(const ProposalSink& sink);
  /// Takes out the largest command that may be taken out, and all of more than half its size.
  std::vector<PendingCommand> take_largest(Which which);

  Incarnation incarnation() const { return incarnation_; }
  /// Returns the number of the first command, which is 0 before the first registration.
  CommandCounter first() const { return first_; }
  std::size_t size() const { return commands_.size(); }
  bool empty() const { return commands_.empty(); }
  bool offers_are_empty() const { return offers_empty_; }
  /// Returns since when the first command waits. Requires a queue that is not empty.
  MonoTime waits_since() const { return commands_.front().since; }
  /// Returns since when the first flush waits, if it is near enough to the front to be offered.
  std::optional<MonoTime> records_since() const;

 private:
  using Choice = std::function<bool(const PendingCommand&)>;
  Offer collect(std::size_t skipped, std::size_t commands_max);
  std::deque<PendingCommand>::iterator first_free();
  std::vector<PendingCommand> take_if(const Choice& chosen);
  void release_offered(std::size_t still_offered);

  Incarnation incarnation_;
  std::deque<PendingCommand> commands_;
  CommandCounter first_{0};
  std::size_t bytes_max_ = kCommandBytesMax;
  std::size_t body_bytes_ = 0;
  /// This many commands at the front are in a create that may land. The second count leaves out the
  /// latest create.
  std::size_t offered_ = 0;
  std::size_t offered_before_ = 0;
  bool offers_empty_ = false;
};

}  // namespace weir::engine
