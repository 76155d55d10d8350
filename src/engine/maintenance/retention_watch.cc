#include "engine/maintenance/retention_watch.h"

#include <algorithm>

namespace weir::engine {

namespace {
constexpr std::int64_t kSightingsPerRetention = 32;
constexpr Duration kUnnotedMax = 1h;
}  // namespace

Offset RetentionWatch::note(const api::PartitionRef& at, const Sighting& now,
                            std::int64_t retention_ms) {
  auto age_ms = [&](const Sighting& then) {
    return std::min<std::int64_t>((now.mono - then.mono) / 1ms, now.wall.value - then.wall.value);
  };
  Watched& watched = watched_[at];
  watched.noted = now.mono;
  std::vector<Sighting>& seen = watched.sightings;
  // After a step back of the wall clock, what lies in its future would hold up all that follows.
  std::erase_if(seen, [&](const Sighting& then) { return age_ms(then) < 0; });
  if (seen.empty() || age_ms(seen.back()) > retention_ms / kSightingsPerRetention)
    seen.push_back(now);
  while (seen.size() > 1 && age_ms(seen[1]) >= retention_ms) seen.erase(seen.begin());
  return age_ms(seen.front()) >= retention_ms ? seen.front().end : Offset(0);
}

void RetentionWatch::sweep(MonoTime now) {
  std::erase_if(watched_, [&](const auto& item) { return now - item.second.noted > kUnnotedMax; });
}

}  // namespace weir::engine
