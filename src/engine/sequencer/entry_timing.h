// EntryTiming: when this broker may begin its next entry, on a store that charges for requests.
//
//  - Records go as soon as those of all who got the beat are there, or the first have waited long
//    enough. The beat has paced them already.
//  - Other commands ride with records. Without any, they get one entry per gap, and a few saved up
//    entries let a lone exchange go without waiting.
//  - Where other brokers write entries too, a winner leaves each of them the time of one create,
//    and a loser waits for a random part of one.
//
// A pure machine.
#pragma once

#include <cstddef>
#include <map>
#include <optional>

#include "base/ids.h"
#include "base/time.h"
#include "rt/random.h"

namespace weir::engine {

class EntryTiming {
 public:
  struct Pace {
    Duration gap{};
    /// The first records wait at most this long for those of other brokers.
    Duration gathering{};
    /// Records wait for the gap like everything else.
    bool strict = false;
  };
  struct Waiting {
    std::optional<MonoTime> records_since;
    bool all_records_here = false;
  };

  MonoTime due(const Waiting& waiting, const Pace& pace) const;
  void note_start(MonoTime now, Duration gap);
  void note_win(MonoTime now, rt::Random& random);
  void note_loss(MonoTime now, rt::Random& random);
  /// Another broker has written the entry that was just folded.
  void note_rival(Incarnation writer, MonoTime now);

  /// Counts the other brokers that have written entries within the last seconds.
  std::size_t rivals(MonoTime now) const;
  /// Returns how long an attempt to write an entry usually takes.
  Duration usual() const { return usual_; }

 private:
  MonoTime last_start_{};
  /// The entries so far would have used up their gaps at this time.
  MonoTime paid_until_{};
  MonoTime polite_until_{};
  Duration usual_ = 60ms;
  std::map<Incarnation, MonoTime> rivals_;
};

}  // namespace weir::engine
