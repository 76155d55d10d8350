#include "tests/sim/gateway/counts.h"

#include <algorithm>
#include <charconv>

namespace weir::sim {

namespace {
constexpr std::string_view kLabel = "reached:";
}  // namespace

void Counts::add(std::string_view name, std::uint64_t count) {
  auto found = counts_.find(name);
  if (found == counts_.end()) found = counts_.emplace(name, 0).first;
  found->second += count;
}

void Counts::add_report(std::string_view report) {
  const std::size_t label = report.find(kLabel);
  if (label == std::string_view::npos) return;
  std::string_view line = report.substr(label + kLabel.size());
  line = line.substr(0, line.find('\n'));
  for (std::size_t equals = 0; (equals = line.find('=')) != std::string_view::npos;) {
    const std::string_view digits = line.substr(equals + 1);
    std::uint64_t count = 0;
    std::from_chars(digits.begin(), digits.end(), count);
    add(line.substr(1, equals - 1), count);
    line = digits.substr(std::min(digits.find(' '), digits.size()));
  }
}

std::string Counts::missing() const {
  std::string names;
  for (const auto& [name, count] : counts_)
    if (count == 0) names += (names.empty() ? "" : ", ") + name;
  return names;
}

std::string Counts::text() const {
  if (counts_.empty()) return {};
  std::string text(kLabel);
  for (const auto& [name, count] : counts_) text += " " + name + "=" + std::to_string(count);
  return text + "\n";
}

}  // namespace weir::sim
