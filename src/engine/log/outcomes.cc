#include "engine/log/outcomes.h"

namespace weir::engine {

api::Outcome item_outcome(const Result<state::CommandOutcome>& command, std::size_t index) {
  if (!command) return {.failure = command.error()};
  if (command->refusal != api::Refusal::none) return {.refusal = command->refusal};
  if (index >= command->items.size()) return {.refusal = api::Refusal::malformed};
  return {.refusal = command->items[index].refusal};
}

std::vector<api::Outcome> item_outcomes(const Result<state::CommandOutcome>& command,
                                        std::size_t count) {
  std::vector<api::Outcome> outcomes(count);
  for (std::size_t i = 0; i < count; ++i) outcomes[i] = item_outcome(command, i);
  return outcomes;
}

api::Outcome sole_outcome(const Result<state::CommandOutcome>& command) {
  if (command && command->items.empty()) return {.refusal = command->refusal};
  return item_outcome(command, 0);
}

}  // namespace weir::engine
