#include "engine/fetch/cache_gate.h"

namespace weir::engine {

namespace {
constexpr Duration kLookEvery = 2ms;
/// The tail may hold more memory than its regions show, so in the end it has to give way.
constexpr Duration kTailSparedFor = 1s;
constexpr Duration kCrowdedFor = 1s;
}  // namespace

rt::Task<Cache::Room> CacheGate::take(std::size_t bytes, MonoTime deadline) {
  Cache::Room room(cache_);
  Cache::Tail tail =
      bytes > cache_.bytes_max() / 4 * 3 ? Cache::Tail::evicted : Cache::Tail::spared;
  if ((line_.empty() && room.grow_to(bytes, tail)) || loop_.now() >= deadline) co_return room;

  const auto place = line_.emplace(line_.end(), loop_);
  while (place != line_.begin() && loop_.now() < deadline) co_await place->wait_until(deadline);
  const MonoTime spared_until = loop_.now() + kTailSparedFor;
  while (place == line_.begin() && !room.grow_to(bytes, tail) && loop_.now() < deadline) {
    co_await rt::sleep_for(loop_, kLookEvery);
    if (loop_.now() >= spared_until) tail = Cache::Tail::evicted;
  }
  line_.erase(place);
  if (!line_.empty()) line_.front().notify_all();
  crowded_until_ = loop_.now() + kCrowdedFor;
  co_return room;
}

}  // namespace weir::engine
