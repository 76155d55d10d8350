#include "auth/load_report.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <utility>

#include "auth/fields.h"

namespace weir::auth {

std::string load_key(Incarnation broker, const QuotaId& budget) {
  return join_fields({broker.hex(), key_of(budget)});
}

std::string load_value(Load load) {
  return join_fields({std::to_string(std::lround(std::min(load.used, kLoadMax) * 1000)),
                      load.wants_more ? "1" : "0"});
}

std::optional<LoadReport> load_report_of(std::string_view key, std::string_view value) {
  const auto about = fields_of<2>(key);
  const auto says = fields_of<2>(value);
  if (!about || !says) return std::nullopt;
  const std::optional<Incarnation> broker = Incarnation::from_hex(about->front());
  std::optional<QuotaId> budget = quota_id_of_key(about->back());
  const auto [used, wants_more] = *says;
  std::uint32_t thousandths = 0;
  const char* const end = std::to_address(used.end());
  const auto [stop, problem] = std::from_chars(used.data(), end, thousandths);
  if (!broker || !budget || problem != std::errc() || stop != end) return std::nullopt;
  return LoadReport{*broker, std::move(*budget), {thousandths / 1000.0, wants_more == "1"}};
}

}  // namespace weir::auth
