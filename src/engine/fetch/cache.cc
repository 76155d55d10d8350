#include "engine/fetch/cache.h"

#include <algorithm>

namespace weir::engine {

Cache::Cache(MemoryPool& pool, Metrics& metrics)
    : pool_(pool),
      hits_(metrics.counter("weir_cache_hits_total", "Regions that a fetch found in memory")),
      misses_(metrics.counter("weir_cache_misses_total",
                              "Regions that a fetch did not find in memory")),
      evictions_(metrics.counter("weir_cache_evictions_total",
                                 "Regions that left the cache for lack of room")) {}

Cache::~Cache() {
  for (const Queue* queue : {&tail_, &catch_up_, &zone_})
    for (const Region& region : queue->regions) pool_.release(held_for(region));
}

void Cache::insert(const RegionKey& key, BytesChain region, Age age) {
  if (age == Age::tail && pool_.used() > pool_.bytes_max()) {
    evict_to_budget(0);
    if (pool_.used() > pool_.bytes_max()) return;
  }
  for (const SharedBytes& part : region.parts()) part.move_to(pool_);
  auto found = regions_.find(key);
  if (found != regions_.end()) remove(found->second);
  Queue& queue = queue_of(age);
  queue.regions.push_front({key, std::move(region), age});
  pool_.reserve_above_limit(held_for(queue.regions.front()));
  queue.bytes += bytes_with(queue.regions.front());
  regions_.emplace(key, queue.regions.begin());
  while (zone_.bytes > zone_share()) evict_oldest(zone_);
  evict_to_budget(1);
}

const BytesChain* Cache::peek(const RegionKey& key) const {
  auto found = regions_.find(key);
  return found == regions_.end() ? nullptr : &found->second->bytes;
}

const BytesChain* Cache::find(const RegionKey& key) {
  auto found = regions_.find(key);
  if (found == regions_.end()) {
    misses_.add();
    return nullptr;
  }
  hits_.add();
  return &found->second->bytes;
}

void Cache::evict_to_budget(std::size_t regions_kept) {
  // A region may share its buffer with others (one request, many partitions), so evicting one may
  // free nothing yet.
  while (pool_.used() > pool_.bytes_max() && regions_.size() > regions_kept) {
    if (catch_up_.regions.size() > 1 && catch_up_.bytes > catch_up_share())
      evict_oldest(catch_up_);
    else if (zone_gives_way())
      evict_oldest(zone_);
    else
      evict_oldest(tail_.regions.empty() ? catch_up_ : tail_);
  }
}

bool Cache::evict_for(std::size_t bytes, Tail tail) {
  const std::size_t budget = pool_.bytes_max();
  // Readers of the tail always hold a little, so an empty pool might never come.
  const std::size_t needed = std::min(bytes, budget - budget / 8);
  const std::size_t tail_kept = tail == Tail::spared ? budget / kTailShare : 0;
  while (pool_.used() + needed > budget) {
    const bool tail_gives = tail_.bytes > tail_kept;
    const bool above_share = catch_up_.bytes + room_bytes_ > catch_up_share();
    if (!catch_up_.regions.empty() && (above_share || (!tail_gives && !zone_gives_way())))
      evict_oldest(catch_up_);
    else if (zone_gives_way())
      evict_oldest(zone_);
    else if (tail_gives)
      evict_oldest(tail_);
    else
      return false;
  }
  return true;
}

bool Cache::Room::grow_to(std::size_t bytes, Tail tail) {
  if (bytes <= bytes_) return true;
  const std::size_t more = bytes - bytes_;
  if (!cache_->evict_for(more, tail)) return false;
  cache_->pool_.reserve_above_limit(more);
  cache_->room_bytes_ += more;
  bytes_ = bytes;
  return true;
}

Cache::Room Cache::Room::split(std::size_t bytes) {
  Room part(*cache_);
  part.bytes_ = std::min(bytes, bytes_);
  bytes_ -= part.bytes_;
  return part;
}

void Cache::Room::give_back() {
  if (bytes_ == 0) return;
  cache_->room_bytes_ -= bytes_;
  cache_->pool_.release(std::exchange(bytes_, 0));
}

Cache::Queue& Cache::queue_of(Age age) {
  if (age == Age::zone) return zone_;
  return age == Age::tail ? tail_ : catch_up_;
}

void Cache::evict_oldest(Queue& queue) {
  evictions_.add();
  remove(std::prev(queue.regions.end()));
}

void Cache::remove(List::iterator region) {
  queue_of(region->age).bytes -= bytes_with(*region);
  pool_.release(held_for(*region));
  regions_.erase(region->key);
  queue_of(region->age).regions.erase(region);
}

}  // namespace weir::engine
