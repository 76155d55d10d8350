// Note: the fold of a partition as it is stored (docs/formats/gateway-streams.md, "Notes").
//
// Tests: partition_fold_test.cc.
#pragma once

#include <string>

#include "base/result.h"
#include "gateway/records/partition_fold.h"

namespace weir::gateway {

struct Note {
  /// The producers' ids were given out by this cluster.
  std::string cluster_id;
  /// The stream said that it was created at this time.
  nats::UnixNanos created = 0;
  PartitionFold fold;

  friend bool operator==(const Note&, const Note&) = default;
};

Result<SharedBytes> encode_note(const Note& note);
/// Fails with `corrupt` unless a fold can have been like this.
Result<Note> decode_note(const SharedBytes& bytes);

}  // namespace weir::gateway
