// What became of one item of a request.
#pragma once

#include <optional>

#include "api/refusal.h"
#include "base/result.h"

namespace weir::api {

/// An item is either done, refused by the cluster's state, or has failed on the way.
struct Outcome {
  Refusal refusal = Refusal::none;
  /// The code of a failure is timed_out, unavailable, out_of_space, corrupt or cancelled.
  std::optional<Error> failure;

  bool ok() const { return refusal == Refusal::none && !failure; }
};

}  // namespace weir::api
