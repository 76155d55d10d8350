// ZoneHolder: reads a recent segment or entry with one request, and hands its regions to all
// brokers of the zone, this one included.
//
// Nothing is read before somebody asks, and all who ask meanwhile share the read. The object then
// lies in the cache's queue `zone`. No object is read whole twice: once it has left the cache, its
// regions are refused, or a slow consumer would cost a whole segment for each of them.
//
// Every error is a refusal. The asker then reads the store, and reports what is wrong there.
// Used on the engine's loop; the parts outlive it. Tested in zone_reader_test.cc.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <unordered_map>

#include "engine/fetch/cache.h"
#include "engine/fetch/region_message.h"
#include "engine/log/follower.h"
#include "engine/segment/region_loader.h"
#include "engine/segment/segment_footers.h"
#include "rt/event.h"

namespace weir::engine {

class ZoneHolder {
 public:
  struct Parts {
    rt::Loop& loop;
    Follower& follower;
    RegionLoader& loader;
    SegmentFooters& footers;
    Cache& cache;
    Metrics& metrics;
  };
  explicit ZoneHolder(Parts parts);

  /// Whether a flush wrote the span so recently that the consumers of other brokers want its object
  /// too, and a message can carry it.
  bool is_shared(const state::SpanInfo& span) const;
  /// Returns a region that matches its checksum. Others share its bytes, so they must not change.
  rt::Task<Result<StoredRegion>> region(api::PartitionRef at, state::SpanInfo span);
  /// Answers the message of another broker.
  rt::Task<Result<BytesChain>> answer(SharedBytes message);
  /// Keeps the records of an entry that came with them, so that it need not be read again.
  void keep(const state::EntryView& entry);

 private:
  struct Read {
    explicit Read(rt::Loop& loop) : done(loop) {}
    rt::Event done;
    std::optional<Result<SharedBytes>> result;
  };

  std::optional<state::SpanInfo> span_of(const RegionQuestion& question) const;
  rt::Task<Result<state::SpanInfo>> await_span(RegionQuestion question);
  /// Returns a whole segment, or the inline section of an entry.
  rt::Task<Result<SharedBytes>> content_of(state::SpanInfo span);
  rt::Task<Result<SharedBytes>> read_within_limits(state::SpanInfo span);
  rt::Task<Result<SharedBytes>> read(state::ObjectRef object);
  Result<KnownRegion> find_in_footer(api::PartitionRef at, const state::SpanInfo& span,
                                     Bytes segment);
  void note_read(const RegionKey& key);

  Parts parts_;
  /// Those who wait for a read keep it alive after it has left the table.
  std::unordered_map<RegionKey, std::shared_ptr<Read>, RegionKeyHash> reads_;
  /// The objects of the tail that were read, oldest first.
  std::set<RegionKey> read_before_;
  std::size_t in_flight_ = 0;
  std::size_t in_flight_bytes_ = 0;
  rt::Event read_ended_;
  Counter& objects_read_;
  Counter& bytes_served_;
};

}  // namespace weir::engine
