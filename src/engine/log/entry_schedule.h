// EntrySchedule: tells the entry writer when to write an entry, and with whose commands.
//
// engine/sequencer implements it. All calls are made on the engine's loop, outside the fold.
// Tested in engine/sequencer/sequencer_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"
#include "engine/log/offer.h"

namespace weir::engine {

class EntrySchedule {
 public:
  enum class Ending : std::uint8_t { won, lost, failed };

  virtual ~EntrySchedule() = default;
  /// Returns when the next entry may begin, or nothing if this broker has nothing to write.
  virtual std::optional<MonoTime> next_entry() = 0;
  /// Tells whether all other brokers are expected to leave the writing to the sequencer.
  virtual bool writes_for_all() const = 0;
  /// Returns the offers for the next position, the most urgent first; an entry that only proves a
  /// barrier has none. Requires that `next_entry` has just returned a time.
  virtual std::vector<Offer> begin_entry() = 0;
  virtual void end_entry(Ending ending) = 0;
};

}  // namespace weir::engine
