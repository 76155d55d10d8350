#include "gateway/records/partition_fold.h"

#include <algorithm>

#include "gateway/records/limits.h"

namespace weir::gateway {
namespace {

Verdict step(Place& place, const StreamMessage& message) {
  place.sequence = message.sequence;
  if (message.foreign()) return Verdict::foreign;
  const bool held = place.hold == Place::kOwing || (place.hold > 0 && message.time <= place.hold);
  if (message.base < place.end || (held && !message.by_weir())) {
    if (place.hold < 0)
      place.hold = std::clamp<nats::UnixNanos>(message.time, 0, INT64_MAX - kHoldMax.count()) +
                   kHoldMax.count();
    return Verdict::misplaced;
  }
  place.end = message.end;
  place.hold = 0;
  if (message.by_weir()) place.hold = message.owes_more ? Place::kOwing : Place::kAfterWeir;
  return Verdict::served;
}

/// Merges the two neighbours that make the shortest zone, since readers go through it in order.
void merge_closest(std::vector<Zone>& zones) {
  const auto length = [](auto at) { return at[1].after.sequence - at[0].before.sequence; };
  auto best = zones.begin();
  for (auto at = zones.begin(); at + 1 != zones.end(); ++at)
    if (length(at) < length(best)) best = at;
  best->after = best[1].after;
  zones.erase(best + 1);
}

Verdict add_misplaced(PartitionFold& fold, const Place& before) {
  const nats::Sequence sequence = fold.place.sequence;
  const bool goes_on = !fold.zones.empty() && fold.zones.back().after.end == before.end;
  Verdict verdict = Verdict::misplaced;
  if (goes_on && !fold.owed.empty() && fold.owed.back().last == fold.zones.back().after.sequence)
    fold.owed.back().last = sequence;
  else if (fold.owed.size() < kOwedRunsMax)
    fold.owed.push_back({sequence, sequence});
  else
    verdict = Verdict::given_up;
  if (goes_on)
    fold.zones.back().after = fold.place;
  else
    fold.zones.push_back({before, fold.place});
  if (fold.zones.size() > kZonesMax) merge_closest(fold.zones);
  return verdict;
}

void settle(std::vector<OwedRun>& owed, const StreamMessage& message) {
  if (!message.owes_more) return owed.clear();
  std::erase_if(owed, [&](const OwedRun& run) { return run.last <= message.copy_of; });
  if (!owed.empty()) owed.front().first = std::max(owed.front().first, message.copy_of + 1);
}

}  // namespace

Verdict PartitionFold::apply(const StreamMessage& message) {
  const Place before = place;
  const Verdict verdict = step(place, message);
  if (verdict == Verdict::foreign) return verdict;
  if (verdict == Verdict::misplaced) return add_misplaced(*this, before);
  if (message.by_weir()) settle(owed, message);
  if (start >= before.end) start = std::max(start, message.base);
  floor = Offset(0);
  witness = message.sequence;
  witness_mark = message.mark();
  const WallMillis written(std::max<nats::UnixNanos>(message.time, 0) / 1'000'000);
  visit_batches(message.body.view(), [&](const record::BatchView& batch) {
    producers.remember(batch, written);
    const std::int64_t timestamp = greatest_timestamp(batch);
    if (timestamp > written.value) lead_ms = std::max(lead_ms, timestamp - written.value);
    if (timestamp > max_timestamp_ms) {
      max_timestamp_ms = timestamp;
      max_timestamp_at = batch.base_offset();
    }
    return true;
  });
  return verdict;
}

void PartitionFold::lose(nats::Sequence through, nats::Sequence last) {
  place.sequence = through;
  floor = Offset(std::min(std::max(floor, place.end).value + kOffsetJump, kOffsetMax));
  floor_from = last;
}

void PartitionFold::drop_zones_before(nats::Sequence first) {
  std::erase_if(zones, [&](const Zone& zone) { return zone.after.sequence < first; });
}

Offset PartitionFold::next_offset() const {
  return place.sequence >= floor_from ? std::max(place.end, floor) : place.end;
}

const Zone* PartitionFold::zone_of(nats::Sequence sequence) const {
  const auto found = std::ranges::lower_bound(zones, sequence, {},
                                              [](const Zone& zone) { return zone.after.sequence; });
  return found != zones.end() && found->before.sequence < sequence ? &*found : nullptr;
}

bool PartitionFold::serves(Place& reader, const StreamMessage& message,
                           nats::Sequence first) const {
  if (const Zone* zone = zone_of(message.sequence)) {
    if (reader.sequence <= zone->before.sequence) reader = zone->before;
    // Where retention has cut into a zone, only a message of weir tells how things stand.
    if (first > zone->before.sequence + 1 && reader.sequence < first) reader.hold = INT64_MAX;
  } else {
    reader.hold = 0;
    if (message.sequence > since && !message.foreign()) reader.end = message.base;
  }
  return step(reader, message) == Verdict::served;
}

}  // namespace weir::gateway
