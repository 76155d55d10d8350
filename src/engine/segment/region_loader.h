// RegionLoader: makes every request for stored records, to segments and to log entries.
//
// It reads what read_plan.h plans, and region.h turns the bytes into batches. Its users choose the
// store and the pace, and decide what follows from damage; the README compares them.
//
// Errors mean the same for all: `not_found` if the object is gone, `corrupt` if it is damaged or
// shorter than the log says, or else what the store said. The caller adds `name_of` the object.
// A loader has no state. It outlives its calls, and its parts outlive it.
// Tested through its users: cache_filler_test.cc, span_source_test.cc and audit_test.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/metrics.h"
#include "commitlog/commit_log.h"
#include "engine/segment/read_plan.h"
#include "engine/segment/region.h"
#include "objstore/object_store.h"
#include "rt/loop.h"
#include "rt/task.h"
#include "rt/workers.h"

namespace weir::engine {

/// The bytes of a span, verified and in memory of their own.
struct LoadedRegion {
  /// These are the final batches, or if there is a transform, the region as it is stored.
  SharedBytes bytes;
  std::uint32_t raw_bytes = 0;
  RegionTransform transform = RegionTransform::none;

  static LoadedRegion of(SharedBytes final_batches);
};
Result<SharedBytes> final_batches_of(LoadedRegion region, const state::SpanInfo& span);

class RegionLoader {
 public:
  struct Parts {
    objstore::ObjectStore& store;
    commitlog::CommitLog& log;
    /// If set, this is awaited before each read of a segment. The size of an entry is not known
    /// beforehand, so callers pace those themselves.
    std::function<rt::Task<void>(std::uint64_t bytes)> pace = {};
    /// These count what is read. Either may be null.
    Counter* requests = nullptr;
    Counter* bytes = nullptr;
  };
  explicit RegionLoader(Parts parts) : parts_(std::move(parts)) {}

  std::string name_of(const state::ObjectRef& object) const;

  struct Entry {
    /// An error here says that the entry is gone or does not decode.
    Result<state::EntryView> view;
    bool is_gone() const { return !view && view.error().is(ErrorCode::not_found); }
  };
  /// Reads and decodes a log entry. The call itself fails only if the log cannot be asked.
  rt::Task<Result<Entry>> read_entry(Position position);
  rt::Task<Result<SharedBytes>> read_range(state::ObjectRef segment, ByteRange range);
  /// Reads all that lies under the segment's name, whatever its size and however damaged.
  rt::Task<Result<SharedBytes>> read_whole(state::ObjectRef segment);

  struct Opened {
    SegmentView segment;
    /// The span's region, unchecked. It shares its buffer with `other_bytes` that nobody uses.
    SharedBytes stored;
    std::uint64_t other_bytes = 0;
  };
  /// Reads a span together with the header and the footer of its segment, side by side.
  rt::Task<Result<Opened>> open(rt::Loop& loop, state::SpanInfo span);

  struct Delivery {
    rt::Loop& loop;
    /// Regions are verified on this pool, or on the loop if it is null.
    rt::Workers* workers;
    /// Receives each span's region, or the damage that was found.
    std::function<void(const state::SpanInfo&, Result<LoadedRegion>)> receive;
    /// Compressed regions are delivered as they are stored, once they have been verified.
    bool keeps_compressed = false;
  };
  /// Loads spans of one object, sorted by their first byte, with as few requests as it can. A
  /// distant footer is read only if a region does not pass without it. After an error, what was
  /// delivered is still good.
  rt::Task<Result<void>> load(std::span<const state::SpanInfo> spans, Delivery delivery);

 private:
  rt::Task<Result<void>> load_from_segment(std::span<const state::SpanInfo> spans,
                                           const Delivery& delivery);
  rt::Task<void> read_into(state::ObjectRef segment, ByteRange range, Result<SharedBytes>& bytes);
  /// Returns footer and trailer, with one more request if they begin before `tail`.
  rt::Task<Result<SharedBytes>> complete_footer(state::ObjectRef segment, SharedBytes tail);
  void count_request(std::size_t bytes) const;

  Parts parts_;
};

}  // namespace weir::engine
