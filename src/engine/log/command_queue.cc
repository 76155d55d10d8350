#include "engine/log/command_queue.h"

#include <algorithm>

#include "base/narrow.h"
#include "engine/limits.h"
#include "state/commands/advance_horizon.h"
#include "state/limits.h"

namespace weir::engine {

namespace {

static_assert(commitlog::kEntryBytesMax <= state::kEntryCommandBytesMax,
              "the fold must decompress whatever the queue offers");
static_assert(kEntryCommandsMax < state::kEntryCommandsMax);

/// The fields of fixed size in a command with inline spans take less than this.
constexpr std::size_t kFixedFieldsBytes = 128;
constexpr const char* kLargerEntriesRemedy =
    ", or raise max_payload of the NATS servers and restart the brokers";

std::size_t varying_bytes(const state::command::AppendSpans& command) {
  return command.columns.size() + command.transactions.size();
}
std::size_t varying_bytes(const state::command::EndTransaction& command) {
  return command.columns.size() + command.transactional_id.size();
}

bool is_abandoned(const PendingCommand& command) {
  return command.sink && command.sink->abandoned();
}

}  // namespace

std::size_t bytes_of(const Proposal& proposal) {
  if (!proposal.inline_spans) return proposal.body.size();
  const auto varying = [](const auto& command) { return varying_bytes(command); };
  return kFixedFieldsBytes + std::visit(varying, *proposal.inline_spans) +
         proposal.inline_data.size();
}

Result<void> CommandQueue::push(PendingCommand command) {
  if (const std::size_t bytes = bytes_of(command.proposal); bytes > bytes_max_)
    return fail(ErrorCode::too_large,
                "the change takes " + std::to_string(bytes) + " bytes, and the commit log allows " +
                    std::to_string(bytes_max_) + "; send less in one request" +
                    (bytes_max_ < kCommandBytesMax ? kLargerEntriesRemedy : ""));
  const std::size_t body = command.proposal.body.size();
  if (commands_.size() >= kPendingCommandsMax ||
      (body > kSmallCommandBytes && body_bytes_ + body > kPendingCommandBytesMax))
    return fail(ErrorCode::unavailable, "too many changes are waiting for the commit log");
  body_bytes_ += body;
  commands_.push_back(std::move(command));
  return {};
}

std::vector<PendingCommand> CommandQueue::renumber(Incarnation incarnation,
                                                   PendingCommand registration) {
  ENSURE(offered_ == 0);
  incarnation_ = incarnation;
  first_ = CommandCounter(1);
  body_bytes_ += registration.proposal.body.size();
  commands_.push_front(std::move(registration));
  return take_if([](const PendingCommand& command) {
    return command.proposal.names_own_object || command.proposal.dies_with_incarnation;
  });
}

Offer CommandQueue::collect(std::size_t skipped, std::size_t commands_max) {
  Offer offer;
  offer.group.incarnation = incarnation_;
  offer.group.first = CommandCounter(first_.value + skipped);
  if (offers_empty_) return offer;
  std::size_t count = 0;
  std::size_t bytes = 0;
  std::size_t inline_bytes = 0;
  for (PendingCommand& command : commands_) {
    Proposal& proposal = command.proposal;
    if (count > 0 && bytes + bytes_of(proposal) > bytes_max_) break;
    bytes += bytes_of(proposal);
    inline_bytes += proposal.inline_data.size();
    if (++count > skipped) {
      SharedBytes body = proposal.body;
      if (proposal.inline_spans) {
        const auto encode_here = [&](auto& spans) {
          spans.inline_offset = narrow<std::int64_t>(offer.inline_data.size());
          return encode_body(spans);
        };
        body = std::visit(encode_here, *proposal.inline_spans);
        offer.inline_data.append(proposal.inline_data);
      }
      offer.group.commands.push_back({proposal.type, std::move(body)});
    }
    if (count >= commands_max || bytes - inline_bytes >= kEntryCommandBytesMax) break;
    // Flushes behind it are judged by the new horizon before they are offered (flush_queue.h).
    if (proposal.type == state::command::AdvanceHorizon::kType) break;
  }
  return offer;
}

Offer CommandQueue::offer() {
  Offer offer = collect(0, offered_ > 0 ? offered_ : kEntryCommandsMax);
  if (offers_empty_) return offer;
  ENSURE(!offer.group.commands.empty());
  offered_before_ = std::exchange(offered_, offer.group.commands.size());
  return offer;
}

Offer CommandQueue::offer_after(std::size_t offered) {
  Offer offer = collect(offered, kEntryCommandsMax);
  offered_before_ = offered_ = std::max(offered_, offered + offer.group.commands.size());
  return offer;
}

std::optional<MonoTime> CommandQueue::records_since() const {
  for (std::size_t i = 0; i < std::min(commands_.size(), kEntryCommandsMax); ++i)
    if (commands_[i].proposal.type == state::command::AppendSpans::kType) return commands_[i].since;
  return std::nullopt;
}

void CommandQueue::offer_refused() { release_offered(offered_before_); }

bool CommandQueue::begin_empty_offers() {
  return offered_ > 0 && !std::exchange(offers_empty_, true);
}

void CommandQueue::position_folded() {
  offers_empty_ = false;
  release_offered(0);
}

void CommandQueue::release_offered(std::size_t still_offered) {
  const bool any_abandoned = std::any_of(commands_.begin(), first_free(), is_abandoned);
  offered_ = offered_before_ = std::min(offered_, still_offered);
  if (any_abandoned) take_if(is_abandoned);
}

PendingCommand CommandQueue::pop_front() {
  PendingCommand command = std::move(commands_.front());
  commands_.pop_front();
  first_ = first_.next();
  body_bytes_ -= command.proposal.body.size();
  if (offered_ > 0) --offered_;
  return command;
}

/// Offered commands stay, and so does a registration: nothing else counts as command 1.
std::deque<PendingCommand>::iterator CommandQueue::first_free() {
  const std::size_t staying = std::max<std::size_t>(offered_, first_.value == 1 ? 1 : 0);
  return commands_.begin() + narrow<std::ptrdiff_t>(staying);
}

bool CommandQueue::withdraw(const ProposalSink& sink) {
  auto found = std::find_if(first_free(), commands_.end(),
                            [&](const PendingCommand& each) { return each.sink.get() == &sink; });
  if (found == commands_.end()) return false;
  body_bytes_ -= found->proposal.body.size();
  commands_.erase(found);
  return true;
}

std::vector<PendingCommand> CommandQueue::take_largest(Which which) {
  auto weight = [which](const PendingCommand& command) {
    return command.sink || which == Which::any ? bytes_of(command.proposal) : 0;
  };
  std::size_t largest = 0;
  for (auto at = first_free(); at != commands_.end(); ++at)
    largest = std::max(largest, weight(*at));
  return take_if([&](const PendingCommand& command) { return weight(command) > largest / 2; });
}

std::vector<PendingCommand> CommandQueue::take_if(const Choice& chosen) {
  auto rest = std::stable_partition(first_free(), commands_.end(), std::not_fn(chosen));
  std::vector<PendingCommand> taken(std::make_move_iterator(rest),
                                    std::make_move_iterator(commands_.end()));
  commands_.erase(rest, commands_.end());
  for (const PendingCommand& command : taken) body_bytes_ -= command.proposal.body.size();
  return taken;
}

}  // namespace weir::engine
