#include "broker/config/config_def.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>

#include "broker/config/tables.h"
#include "broker/limits.h"
#include "broker/telemetry/client_match.h"

namespace weir::broker::config {
namespace {

std::string_view trimmed(std::string_view text) {
  const auto blank = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
  while (!text.empty() && blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && blank(text.back())) text.remove_suffix(1);
  return text;
}

/// Whether `good` holds for each item of a list; empty items do not count. Copies nothing.
template <class Good>
bool all_items(std::string_view list, Good good) {
  while (!list.empty()) {
    const std::size_t cut = std::min(list.find(','), list.size());
    const std::string_view item = trimmed(list.substr(0, cut));
    if (!item.empty() && !good(item)) return false;
    list.remove_prefix(std::min(cut + 1, list.size()));
  }
  return true;
}

std::string normal_list(std::string_view list) {
  std::string out;
  out.reserve(list.size());
  all_items(list, [&](std::string_view item) {
    if (!out.empty()) out += ',';
    out += item;
    return true;
  });
  return out;
}

bool equals_ignoring_case(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, [](char x, char y) {
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
    return lower(x) == lower(y);
  });
}

std::optional<double> parse_real(std::string_view text) {
  text = trimmed(text);
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

struct Bounds {
  std::int64_t low;
  std::int64_t high;
};
Bounds type_bounds(ConfigType type) {
  switch (type) {
    case ConfigType::int16:
      return {std::numeric_limits<std::int16_t>::min(), std::numeric_limits<std::int16_t>::max()};
    case ConfigType::int32:
      return {std::numeric_limits<std::int32_t>::min(), std::numeric_limits<std::int32_t>::max()};
    default:
      return {std::numeric_limits<std::int64_t>::min(), std::numeric_limits<std::int64_t>::max()};
  }
}

bool in_range(const Check& check, std::int64_t value) {
  switch (check.kind) {
    case Check::Kind::range: return check.low <= value && value <= check.high;
    case Check::Kind::range_or_less:
      return value == -1 || (check.low <= value && value <= check.high);
    default: return true;
  }
}

bool is_choice(const Check& check, std::string_view item) {
  return !all_items(check.choices, [&](std::string_view choice) {
    return check.any_case ? !equals_ignoring_case(choice, item) : choice != item;
  });
}

/// A list of replicas is "*" or consists of "partition:broker" pairs.
bool are_replicas(std::string_view value) {
  if (trimmed(value) == "*") return true;
  return all_items(value, [](std::string_view item) {
    const std::size_t colon = item.find(':');
    return colon != std::string::npos && parse_integer(item.substr(0, colon)) &&
           parse_integer(item.substr(colon + 1));
  });
}

bool are_address_limits(std::string_view value) {
  return all_items(value, [](std::string_view item) {
    const std::size_t colon = item.rfind(':');
    return colon != std::string_view::npos && colon > 0 &&
           parse_integer(item.substr(colon + 1)).value_or(-1) >= 0;
  });
}

bool has_empty_item(std::string_view list) {
  return std::ranges::count(normal_list(list), ',') < std::ranges::count(list, ',');
}

/// Prints a finite number as Java does: "0.5", "1.0", "1.0E-4".
std::string real_text(double value) {
  const bool plain = value == 0 || (std::abs(value) >= 1e-3 && std::abs(value) < 1e7);
  std::array<char, 32> buffer{};
  const auto written =
      std::to_chars(buffer.begin(), buffer.end(), value,
                    plain ? std::chars_format::fixed : std::chars_format::scientific);
  const std::string_view text(buffer.data(), written.ptr);
  const std::size_t exponent = text.find('e');
  std::string out(text.substr(0, exponent));
  if (!out.contains('.')) out += ".0";
  if (!plain) out += "E" + std::to_string(parse_integer(text.substr(exponent + 1)).value_or(0));
  return out;
}

/// What is wrong, without the name of the key; empty if nothing is.
std::string complaint(const ConfigDef& def, std::string_view value) {
  const Check& check = def.check;
  switch (def.type) {
    case ConfigType::boolean: return parse_boolean(value) ? "" : "it must be true or false";
    case ConfigType::int16:
    case ConfigType::int32:
    case ConfigType::int64: {
      const std::optional<std::int64_t> number = parse_integer(value);
      const Bounds bounds = type_bounds(def.type);
      if (!number || *number < bounds.low || *number > bounds.high)
        return "it must be a whole number";
      if (check.kind == Check::Kind::retention && *number == 0)
        return "0 would delete all records at once; -1 keeps them for ever";
      if (in_range(check, *number)) return "";
      return "it must be between " + std::to_string(check.low) + " and " +
             std::to_string(std::min(check.high, bounds.high)) +
             (check.kind == Check::Kind::range_or_less ? ", or -1" : "");
    }
    case ConfigType::float64: {
      const std::optional<double> number = parse_real(value);
      if (!number) return "it must be a number";
      if (check.kind != Check::Kind::range) return "";
      const bool inside =
          *number >= static_cast<double>(check.low) && *number <= static_cast<double>(check.high);
      return inside ? ""
                    : "it must be between " + std::to_string(check.low) + " and " +
                          std::to_string(check.high);
    }
    case ConfigType::list:
      if (check.kind == Check::Kind::replicas && !are_replicas(value))
        return "it must be * or a list of partition:broker";
      if (check.kind == Check::Kind::each_of &&
          !all_items(value, [&](std::string_view item) { return is_choice(check, item); }))
        return std::string("its items must be among ") + check.choices;
      if (check.kind == Check::Kind::each_of && has_empty_item(value))
        return "one of its items is empty";
      if (check.kind == Check::Kind::client_match) {
        const auto match = telemetry::ClientMatch::parse(split_list(value));
        return match ? "" : match.error().message;
      }
      return "";
    case ConfigType::string:
      if (check.kind == Check::Kind::address_limits && !are_address_limits(value))
        return "it must be a list of address:number";
      if (check.kind == Check::Kind::one_of && !is_choice(check, trimmed(value)))
        return std::string("it must be one of ") + check.choices;
      return "";
    case ConfigType::class_name:
    case ConfigType::password: return "";
  }
  return "";
}

std::string_view name_of(const ConfigDef& def) { return def.name; }

std::vector<ConfigDef> sorted_broker_defs() {
  std::vector<ConfigDef> all;
  for (const Defs subject :
       {broker_cluster_defs(), broker_group_defs(), broker_log_defs(), broker_metrics_defs(),
        broker_network_defs(), broker_replication_defs(), broker_security_defs(),
        broker_tiering_defs(), broker_transaction_defs()})
    all.insert(all.end(), subject.begin(), subject.end());
  std::ranges::sort(all, {}, name_of);
  return all;
}

}  // namespace

Defs broker_defs() {
  static const std::vector<ConfigDef> kAll = sorted_broker_defs();
  return kAll;
}

const ConfigDef* find_def(Defs defs, std::string_view name) {
  const auto at = std::ranges::lower_bound(defs, name, {}, name_of);
  return at != defs.end() && at->name == name ? &*at : nullptr;
}

std::string value_problem(const ConfigDef& def, std::string_view value) {
  std::string what = value.size() > kConfigValueBytesMax
                         ? "it is longer than " + std::to_string(kConfigValueBytesMax) + " bytes"
                         : complaint(def, value);
  if (what.empty()) return {};
  const std::string shown =
      def.sensitive() ? "(hidden)" : "\"" + std::string(value.substr(0, 100)) + "\"";
  return "Invalid value " + shown + " for configuration " + def.name + ": " + what + ".";
}

std::string normal_form(const ConfigDef& def, std::string_view value) {
  switch (def.type) {
    case ConfigType::boolean:
      if (const auto truth = parse_boolean(value)) return *truth ? "true" : "false";
      break;
    case ConfigType::int16:
    case ConfigType::int32:
    case ConfigType::int64:
      if (const auto number = parse_integer(value)) return std::to_string(*number);
      break;
    case ConfigType::float64:
      if (const auto number = parse_real(value); number && std::isfinite(*number))
        return real_text(*number);
      break;
    case ConfigType::list: return normal_list(value);
    case ConfigType::string:
    case ConfigType::class_name: return std::string(trimmed(value));
    case ConfigType::password: break;
  }
  return std::string(value);
}

std::vector<std::string> split_list(std::string_view value) {
  std::vector<std::string> out;
  all_items(value, [&](std::string_view item) {
    out.emplace_back(item);
    return true;
  });
  return out;
}

std::string join_list(const std::vector<std::string>& items) {
  std::string out;
  for (const std::string& item : items) {
    if (!out.empty()) out += ',';
    out += item;
  }
  return out;
}

std::optional<std::int64_t> parse_integer(std::string_view text) {
  text = trimmed(text);
  if (text.starts_with('+')) text.remove_prefix(1);
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<bool> parse_boolean(std::string_view text) {
  text = trimmed(text);
  if (equals_ignoring_case(text, "true")) return true;
  if (equals_ignoring_case(text, "false")) return false;
  return std::nullopt;
}

}  // namespace weir::broker::config
