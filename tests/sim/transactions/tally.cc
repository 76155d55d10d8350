#include "tests/sim/transactions/tally.h"

#include <charconv>

namespace weir::sim {

namespace {
/// In the order of `Reached`.
constexpr std::array<std::string_view, Tally::kCases> kNames{
    "commits",          "aborts",          "fencings",      "time_outs",       "operator_aborts",
    "unknown_outcomes", "look_agains",     "repeated_ends", "late_reads",      "protocol_changes",
    "ambushes",         "aborted_batches", "gaps",          "unstable_offsets"};
}  // namespace

void Tally::add(Metrics& metrics) {
  counts_[static_cast<std::size_t>(Reached::look_agains)] +=
      metrics.counter("weir_transaction_commands_repeated_total", "").value();
}

void Tally::add(std::string_view report) {
  for (std::size_t i = 0; i < kCases; ++i) {
    const std::string label = " " + std::string(kNames[i]) + "=";
    const std::size_t at = report.find(label);
    if (at == std::string_view::npos) continue;
    const std::string_view digits = report.substr(at + label.size());
    std::uint64_t count = 0;
    std::from_chars(digits.begin(), digits.end(), count);
    counts_[i] += count;
  }
}

void Tally::add(const Tally& other) {
  for (std::size_t i = 0; i < kCases; ++i) counts_[i] += other.counts_[i];
}

std::string Tally::missing() const {
  std::string names;
  for (std::size_t i = 0; i < kCases; ++i)
    if (counts_[i] == 0) names += (names.empty() ? "" : ", ") + std::string(kNames[i]);
  return names;
}

std::string Tally::text() const {
  std::string text = "transactions:";
  for (std::size_t i = 0; i < kCases; ++i)
    text += " " + std::string(kNames[i]) + "=" + std::to_string(counts_[i]);
  return text + "\n";
}

}  // namespace weir::sim
