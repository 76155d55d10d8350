// Entry plan: which offers go into one entry, and in which order. Pure.
//
// The first offer is always taken, and the others while they fit. Offers of one broker keep their
// order. One that advances the horizon stands last, because its rise would defeat flushes behind it
// that their owners could no longer hold back (produce/flush_queue.h).
#pragma once

#include <cstddef>
#include <vector>

#include "engine/limits.h"
#include "engine/log/offer.h"

namespace weir::engine {

struct EntryPlan {
  std::vector<state::CommandGroup> groups;
  BytesChain inline_data;
  std::size_t commands = 0;
};

/// Counts the bodies of the commands and the inline records.
std::size_t bytes_of(const Offer& offer);
/// Each offer must fit an entry by itself.
EntryPlan plan_entry(std::vector<Offer> offers, std::size_t command_bytes_max = kCommandBytesMax);

}  // namespace weir::engine
