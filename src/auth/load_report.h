// What a broker tells the others about one budget, so that they can share its quota
// (docs/formats/security.md).
// Tests: quota_golden_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "auth/quota.h"
#include "base/ids.h"

namespace weir::auth {

/// Greater loads are stored as this one.
inline constexpr double kLoadMax = 100;

struct Load {
  /// The part of the quota that is used on one broker. It is stored in thousandths.
  double used = 0;
  /// The broker has had to delay the clients lately.
  bool wants_more = false;

  friend bool operator==(const Load&, const Load&) = default;
};

struct LoadReport {
  Incarnation broker;
  /// Its entity has no defaults.
  QuotaId budget;
  Load load;
};

std::string load_key(Incarnation broker, const QuotaId& budget);
std::string load_value(Load load);
std::optional<LoadReport> load_report_of(std::string_view key, std::string_view value);

}  // namespace weir::auth
