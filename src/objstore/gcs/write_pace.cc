#include "objstore/gcs/write_pace.h"

#include <algorithm>

#include "objstore/gcs/limits.h"

namespace weir::objstore::gcs {

MonoTime WritePace::turn(const std::string& name, MonoTime now) const {
  auto found = turns_.find(name);
  return found == turns_.end() ? now : std::max(now, found->second);
}

void WritePace::written(const std::string& name, MonoTime now) {
  while (!order_.empty() && (order_.front().first <= now || order_.size() >= kPacedNamesMax)) {
    auto& [at, old] = order_.front();
    auto found = turns_.find(old);
    if (found != turns_.end() && found->second <= at) turns_.erase(found);
    order_.pop_front();
  }
  turns_.insert_or_assign(name, now + gap_);
  order_.emplace_back(now + gap_, name);
}

}  // namespace weir::objstore::gcs
