// Cache: regions of record batches in memory, with final offsets, ready to be sent.
//
// A region is what one span covers. It enters right after its commit (the memory is the producer's
// network buffer) or after a load from the store, is stamped once with base offset and leader
// epoch, and is sent from here by reference. One budget in bytes, three queues, first in first out:
// the *tail*, which caught-up consumers read a moment after it was written, what *catch-up* readers
// loaded, which is sent once and rarely needed again, and whole objects, as they are stored, for
// the *zone*. These never take more than a quarter, and leave before the tail's last quarter does.
// When room is short, the catch-up queue gives way as long as it holds more than its share, so that
// a replay does not push the tail out, and has room enough to read ahead of itself. What it takes
// to hold a region counts too: of regions that are one small record each it is more than the
// record.
//
// The pool counts a region until its last slice is gone, so also while only an unsent answer holds
// it, and a load takes its `Room` of the same pool before it begins. Nothing enters a pool that
// stays full after eviction: the budget bounds all records of all readers (docs/adr/0005). Used on
// the engine's loop.
#pragma once

#include <cstdint>
#include <list>
#include <unordered_map>
#include <utility>

#include "base/bytes.h"
#include "base/memory_pool.h"
#include "base/metrics.h"

#include "engine/segment/region_key.h"

namespace weir::engine {

class Cache {
 public:
  Cache(MemoryPool& pool, Metrics& metrics);
  ~Cache();

  /// What a region takes beside its bytes: list and table entries, and for each part its slice and
  /// the head of its block, as an allocator rounds them up.
  static constexpr std::size_t kRegionBytes = 176;
  static constexpr std::size_t kPartBytes = 64;

  enum class Age : unsigned char { tail, catch_up, zone };
  /// Adds a stamped region, replacing one of the same name; moves its memory into the cache's pool.
  /// A new region of the tail is left out while readers hold more than the budget.
  void insert(const RegionKey& key, BytesChain region, Age age);
  /// Returns the region, or null. The pointer is valid until the next insert.
  const BytesChain* find(const RegionKey& key);
  /// Looks a region up without counting a hit or a miss.
  const BytesChain* peek(const RegionKey& key) const;
  std::size_t regions() const { return regions_.size(); }
  /// Bytes that catch-up readers may hold while the tail wants room.
  std::size_t catch_up_share() const { return pool_.bytes_max() / kCatchUpShare; }
  /// Bytes that the objects held for the zone take at most.
  std::size_t zone_share() const { return pool_.bytes_max() / kZoneShare; }
  std::size_t bytes_max() const { return pool_.bytes_max(); }

  /// Whether making room leaves the tail a quarter of the budget.
  enum class Tail : unsigned char { spared, evicted };
  /// A part of the budget, reserved for memory that is about to be allocated. The destructor gives
  /// it back.
  class Room {
   public:
    explicit Room(Cache& cache) : cache_(&cache) {}
    Room(Room&& other) noexcept : cache_(other.cache_), bytes_(std::exchange(other.bytes_, 0)) {}
    Room& operator=(Room&&) = delete;
    ~Room() { give_back(); }

    std::size_t bytes() const { return bytes_; }
    /// Evicts until the room is so large; false if readers hold too much for that. What exceeds the
    /// budget by itself is granted when nearly all else is gone.
    bool grow_to(std::size_t bytes, Tail tail = Tail::spared);
    /// Moves `bytes` into a new room, or all that this one has if that is less.
    Room split(std::size_t bytes);
    void give_back();

   private:
    Cache* cache_;
    std::size_t bytes_ = 0;
  };

 private:
  static constexpr std::size_t kCatchUpShare = 4;
  static constexpr std::size_t kZoneShare = 4;
  static constexpr std::size_t kTailShare = 4;
  struct Region {
    RegionKey key;
    BytesChain bytes;
    Age age;
  };
  using List = std::list<Region>;
  struct Queue {
    List regions;  // newest first
    std::size_t bytes = 0;
  };
  static std::size_t held_for(const Region& region) {
    return kRegionBytes + kPartBytes * region.bytes.parts().size();
  }
  static std::size_t bytes_with(const Region& region) {
    return region.bytes.size() + held_for(region);
  }
  void remove(List::iterator region);
  void evict_to_budget(std::size_t regions_kept);
  bool evict_for(std::size_t bytes, Tail tail);
  void evict_oldest(Queue& queue);
  Queue& queue_of(Age age);
  bool zone_gives_way() const {
    return !zone_.regions.empty() && tail_.bytes <= pool_.bytes_max() / kTailShare;
  }

  MemoryPool& pool_;
  Queue tail_;
  Queue catch_up_;
  Queue zone_;
  std::size_t room_bytes_ = 0;
  std::unordered_map<RegionKey, List::iterator, RegionKeyHash> regions_;
  Counter& hits_;
  Counter& misses_;
  Counter& evictions_;
};

}  // namespace weir::engine
