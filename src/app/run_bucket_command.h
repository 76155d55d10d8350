// Runs a command that works on a bucket directly: opens the store and the log that its URLs name,
// and the real console.
//
// Tests: end to end only, in tests/e2e.
#pragma once

#include <string>
#include <vector>

#include "cli/bucket_session.h"

namespace weir::app {

struct BucketInputs {
  const std::vector<std::string>& names;
  /// The environment of the process often holds the credentials for a store.
  const cli::Environment& environment;
};
cli::ExitStatus run_bucket_command(const cli::BucketCommand& command, const cli::Settings& settings,
                                   const BucketInputs& inputs);

}  // namespace weir::app
