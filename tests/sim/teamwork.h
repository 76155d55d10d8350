// Teamwork: how often brokers have worked together in each way, by their metrics. A run in which
// they never did says nothing about links, however many faults it has.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/metrics.h"

namespace weir::sim {

class Teamwork {
 public:
  /// Adds the counts of one process.
  void add(Metrics& metrics);
  /// Adds the counts that `report` holds as `text` has rendered them, if it does.
  void add(std::string_view report);
  /// Names the ways that have not been taken since `before`; the result may be empty.
  std::string missing_since(const Teamwork& before) const;
  /// Renders one line.
  std::string text() const;

  friend bool operator==(const Teamwork&, const Teamwork&) = default;

  static constexpr std::size_t kWays = 7;

 private:
  std::array<std::uint64_t, kWays> counts_{};
};

}  // namespace weir::sim
