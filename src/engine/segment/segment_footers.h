// SegmentFooters: what this broker has verified of the segments that it read.
//
// A segment is opened once: header, footer and trailer are read and checked (cache_filler.h).
// What later reads of it need is kept here, 56 bytes a region, the least recently used segments
// leaving first. Used on the engine's loop.
// Tested in fetch/cache_filler_test.cc.
#pragma once

#include <cstdint>
#include <list>
#include <unordered_map>
#include <vector>

#include "engine/segment/region_key.h"

#include "engine/segment/region.h"

namespace weir::engine {

class SegmentFooters {
 public:
  explicit SegmentFooters(std::size_t regions_max) : regions_max_(regions_max) {}

  /// Returns a segment's regions in their order, or null. The pointer is valid until an insert.
  const std::vector<KnownRegion>* find(const state::ObjectRef& segment);
  void insert(const state::ObjectRef& segment, std::vector<KnownRegion> regions);
  std::size_t regions() const { return regions_; }

 private:
  struct Known {
    RegionKey key;
    std::vector<KnownRegion> regions;
  };
  using List = std::list<Known>;

  std::size_t regions_max_;
  std::size_t regions_ = 0;
  List recent_;  // most recent first
  std::unordered_map<RegionKey, List::iterator, RegionKeyHash> segments_;
};

}  // namespace weir::engine
