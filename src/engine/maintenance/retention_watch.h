// RetentionWatch: when this broker saw partitions end where. It proves the age of records whose
// timestamps do not tell it (retention.h). Pure; a few dozen sightings for each such partition.
#pragma once

#include <map>
#include <vector>

#include "api/catalog.h"
#include "base/time.h"

namespace weir::engine {

class RetentionWatch {
 public:
  struct Sighting {
    Offset end;
    MonoTime mono;
    WallMillis wall;
  };
  /// Notes `now`. Returns an end that the partition had `retention_ms` ago by both clocks, or 0.
  Offset note(const api::PartitionRef& at, const Sighting& now, std::int64_t retention_ms);
  /// Forgets the partitions that were not noted for an hour.
  void sweep(MonoTime now);

 private:
  struct Watched {
    MonoTime noted;
    /// The oldest sighting comes first.
    std::vector<Sighting> sightings;
  };
  std::map<api::PartitionRef, Watched> watched_;
};

}  // namespace weir::engine
