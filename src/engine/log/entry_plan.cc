#include "engine/log/entry_plan.h"

#include <algorithm>
#include <optional>

#include "base/narrow.h"
#include "engine/limits.h"
#include "state/commands/advance_horizon.h"

namespace weir::engine {

namespace {

/// The heading of a group takes no more of an entry than those of two commands.
constexpr std::size_t kGroupAsCommands = 2;

bool advances_horizon(const Offer& offer) {
  return std::ranges::any_of(offer.group.commands, [](const state::EncodedCommand& command) {
    return command.type == state::command::AdvanceHorizon::kType;
  });
}

void append(EntryPlan& plan, Offer offer) {
  offer.group.inline_bytes = narrow<std::uint32_t>(offer.inline_data.size());
  plan.commands += offer.group.commands.size();
  plan.inline_data.append(offer.inline_data);
  plan.groups.push_back(std::move(offer.group));
}

}  // namespace

std::size_t bytes_of(const Offer& offer) {
  std::size_t bytes = offer.inline_data.size();
  for (const state::EncodedCommand& command : offer.group.commands) bytes += command.body.size();
  return bytes;
}

EntryPlan plan_entry(std::vector<Offer> offers, std::size_t command_bytes_max) {
  EntryPlan plan;
  std::optional<Offer> last;
  std::vector<Incarnation> closed;
  std::size_t bytes = 0;
  std::size_t command_bytes = 0;
  std::size_t items = 0;
  for (Offer& offer : offers) {
    const Incarnation owner = offer.group.incarnation;
    if (std::ranges::find(closed, owner) != closed.end()) continue;
    const std::size_t size = bytes_of(offer);
    const std::size_t count = offer.group.commands.size() + kGroupAsCommands;
    const bool stands_last = advances_horizon(offer);
    const bool fits =
        items == 0 || (bytes + size <= command_bytes_max && command_bytes < kEntryCommandBytesMax &&
                       items + count <= kEntryCommandsMax && !(stands_last && last));
    if (!fits || stands_last) closed.push_back(owner);
    if (!fits) continue;
    bytes += size;
    command_bytes += size - offer.inline_data.size();
    items += count;
    if (stands_last)
      last = std::move(offer);
    else
      append(plan, std::move(offer));
  }
  if (last) append(plan, std::move(*last));
  return plan;
}

}  // namespace weir::engine
