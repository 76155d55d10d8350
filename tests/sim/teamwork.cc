#include "tests/sim/teamwork.h"

#include <charconv>

namespace weir::sim {

namespace {

struct Way {
  std::string_view name;
  std::string_view metric;
  std::string_view labels = {};
};
constexpr std::array<Way, Teamwork::kWays> kAllWays{{
    {"offers", "weir_offers_taken_total"},
    {"pushes", "weir_log_entries_pushed_total"},
    {"tails", "weir_log_tails_told_total"},
    {"inline_flushes", "weir_flushes_total", "kind=\"inline\""},
    {"uploaded_flushes", "weir_flushes_total", "kind=\"segment\""},
    {"packs", "weir_flushes_packed_total"},
    {"regions", "weir_zone_received_regions_total"},
}};

}  // namespace

void Teamwork::add(Metrics& metrics) {
  for (std::size_t i = 0; i < kWays; ++i)
    counts_[i] += metrics.counter(kAllWays[i].metric, "", kAllWays[i].labels).value();
}

void Teamwork::add(std::string_view report) {
  for (std::size_t i = 0; i < kWays; ++i) {
    const std::string label = " " + std::string(kAllWays[i].name) + "=";
    const std::size_t at = report.find(label);
    if (at == std::string_view::npos) continue;
    const std::string_view digits = report.substr(at + label.size());
    std::uint64_t count = 0;
    std::from_chars(digits.begin(), digits.end(), count);
    counts_[i] += count;
  }
}

std::string Teamwork::missing_since(const Teamwork& before) const {
  std::string names;
  for (std::size_t i = 0; i < kWays; ++i)
    if (counts_[i] == before.counts_[i])
      names += (names.empty() ? "" : ", ") + std::string(kAllWays[i].name);
  return names;
}

std::string Teamwork::text() const {
  std::string text = "teamwork under faults:";
  for (std::size_t i = 0; i < kWays; ++i)
    text += " " + std::string(kAllWays[i].name) + "=" + std::to_string(counts_[i]);
  return text + "\n";
}

}  // namespace weir::sim
