#include "state/groups/offset_room.h"

#include "state/entry.h"
#include "state/limits.h"

namespace weir::state {

bool offset_fits(const OffsetDemand& demand, FeatureLevel level) {
  const bool strict = level >= kLevel2;
  const bool metadata_fits =
      demand.metadata_bytes_total + demand.metadata_bytes <= kOffsetMetadataTotalMax;
  // A group that takes no more than before can always go on.
  if (demand.metadata_bytes_before)
    return !strict || metadata_fits || demand.metadata_bytes <= *demand.metadata_bytes_before;
  if (strict && demand.offsets * demand.group_id_bytes > kOffsetGroupIdsBytesMax) return false;
  return metadata_fits && demand.offsets < kGroupOffsetsMax;
}

}  // namespace weir::state
