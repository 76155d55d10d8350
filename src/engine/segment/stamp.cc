#include "engine/segment/stamp.h"

#include "base/endian.h"
#include "record/batch_view.h"

namespace weir::engine {

void stamp_region(MutableBytes region, Offset base, LeaderEpoch epoch) {
  record::BatchIterator batches(region);
  std::size_t at = 0;
  for (auto next = batches.next(); next && *next; next = batches.next()) {
    MutableBytes batch = region.subspan(at, (*next)->size());
    std::int64_t records = (*next)->last_offset_delta() + std::int64_t{1};
    store_be<std::int64_t>(batch, record::at::base_offset, base.value);
    store_be<std::int32_t>(batch, record::at::leader_epoch, epoch.value);
    base = Offset(base.value + records);
    at = batches.position();
  }
}

}  // namespace weir::engine
