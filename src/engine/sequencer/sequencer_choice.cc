#include "engine/sequencer/sequencer_choice.h"

#include <algorithm>

namespace weir::engine {

namespace {
/// An attempt hangs when it has taken this long, and several times as long as usual.
constexpr Duration kHangsAfter = 500ms;
constexpr int kHangsAfterUsual = 4;
}  // namespace

bool SequencerChoice::applies() const {
  return parts_.options.beat.on && parts_.roster.mesh() && !parts_.log.guards_floor() &&
         parts_.follower.state().level() >= state::kLevel2;
}

std::string_view SequencerChoice::inability() {
  if (leaving_) return "it is leaving";
  if (!parts_.writer.can_write()) return "it cannot follow the commit log";
  const Incarnation self = parts_.roster.self();
  const MonoTime now = parts_.loop.now();
  if (parts_.writer.attempt_age() >= std::max(kHangsAfter, kHangsAfterUsual * timing_.usual()))
    failed_.note_failure(self, now);
  return failed_.holds(self, now) ? "the store takes no entries from it" : "";
}

std::optional<Incarnation> SequencerChoice::other() {
  if (!applies()) return std::nullopt;
  const MonoTime now = parts_.loop.now();
  for (const api::BrokerInfo* broker : parts_.roster.linked()) {
    const Incarnation candidate = broker->incarnation;
    if (candidate == parts_.roster.self()) {
      if (inability().empty()) break;
    } else if (!failed_.holds(candidate, now) && !neglecting_.holds(candidate, now)) {
      return candidate;
    }
  }
  return std::nullopt;
}

void SequencerChoice::note_failure(Incarnation broker, std::string_view why) {
  const MonoTime now = parts_.loop.now();
  if (failed_.holds(broker, now)) return;
  failed_.note_failure(broker, now);
  if (broker != parts_.roster.self())
    parts_.logger.info("sequencer_passed_over", {{"incarnation", broker.hex()}, {"why", why}});
}

void SequencerChoice::note_neglect(Incarnation broker) {
  neglecting_.note_failure(broker, parts_.loop.now());
  parts_.logger.info("sequencer_passed_over",
                     {{"incarnation", broker.hex()}, {"why", "offers keep coming too late"}});
}

}  // namespace weir::engine
