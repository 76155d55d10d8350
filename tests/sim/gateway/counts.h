// Counts: how often runs on JetStream have reached each case that they are made for. Seeds that
// never reach a case say nothing about it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace weir::sim {

class Counts {
 public:
  /// Adding 0 names a case that ought to be reached. Names have no spaces.
  void add(std::string_view name, std::uint64_t count = 1);
  /// Adds the counts that `report` holds as `text` has rendered them, if it does.
  void add_report(std::string_view report);
  /// Names the cases that were never reached; the result may be empty.
  std::string missing() const;
  /// Renders one line, or nothing if there are no cases.
  std::string text() const;

 private:
  std::map<std::string, std::uint64_t, std::less<>> counts_;
};

}  // namespace weir::sim
