// StartRetry: carries the start of a broker through an outage of its store.
//
// A process that ended instead would be restarted a few times and then given up by its supervisor,
// and stay down when the store is back. So a step whose fault may pass is repeated, and the reason
// is kept for /readyz. A fault that needs a person ends the start at once. Used on one loop.
//
// Tests: end to end only, in tests/e2e.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/log.h"
#include "base/result.h"
#include "rt/loop.h"
#include "rt/random.h"
#include "rt/task.h"

namespace weir::app {

class StartRetry {
 public:
  /// All of them outlive it.
  struct Parts {
    rt::Loop& loop;
    rt::Random& random;
    Logger& logger;
    /// Each warning says with this what the process waits for.
    std::string_view advice;
  };
  /// No attempt is repeated later than `timeout` from now.
  StartRetry(Parts parts, std::optional<Duration> timeout)
      : parts_(parts), began_(parts.loop.now()), timeout_(timeout.value_or(Duration::max())) {}

  using Step = std::function<rt::Task<Result<void>>(MonoTime deadline)>;
  /// Gives the result of the last attempt.
  rt::Task<Result<void>> run(Duration attempt_max, Step step);
  /// Why the present step failed last; empty if it has not.
  const std::string& trouble() const { return trouble_; }

 private:
  Duration time_left() const { return timeout_ - (parts_.loop.now() - began_); }

  Parts parts_;
  MonoTime began_;
  Duration timeout_;
  std::string trouble_;
};

}  // namespace weir::app
