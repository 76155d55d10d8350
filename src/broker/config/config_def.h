// Every configuration that Kafka knows, with its type, default, bounds and meaning.
//
// The names, types, defaults and bounds are those of Apache Kafka 4.4.0 (docs/deviations.md lists
// the exceptions), because tools compare them; the sentences are ours. The tables are only data;
// sources.h gives the values that are in force.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir::broker::config {

/// The numbers are those that DescribeConfigs sends.
enum class ConfigType : std::int8_t {
  boolean = 1,
  string = 2,
  int32 = 3,
  int16 = 4,
  int64 = 5,
  float64 = 6,
  list = 7,
  class_name = 8,
  password = 9,
};

/// Where a broker config can be changed while brokers run. Topic configs always can.
enum class Change : std::uint8_t { never, per_broker, cluster_wide };

/// What a value must satisfy beside its type.
struct Check {
  enum class Kind : std::uint8_t {
    none,
    range,           // low … high
    range_or_less,   // low … high, or -1
    retention,       // any number but 0
    address_limits,  // address:number pairs
    one_of,          // one of `choices`
    each_of,         // a list whose items are among `choices`
    replicas,        // "*" or partition:broker pairs
    client_match,    // selector=regular expression pairs
  };
  Kind kind = Kind::none;
  std::int64_t low = 0;
  std::int64_t high = 0;
  /// The allowed values are separated by commas.
  const char* choices = "";
  /// Whether the choices match regardless of case.
  bool any_case = false;
};

struct ConfigDef {
  const char* name;
  ConfigType type;
  /// The default is null where Kafka has none.
  const char* default_value;
  Check check;
  Change change;
  /// Names the broker config that gives this one its default, or is empty.
  const char* synonym;
  const char* doc;

  bool sensitive() const { return type == ConfigType::password; }
};

/// All configs of one kind in the order of their names, which is also their order in answers.
using Defs = std::span<const ConfigDef>;
Defs topic_defs();
Defs broker_defs();
Defs client_metrics_defs();
Defs group_defs();
/// Returns null if no config has that name.
const ConfigDef* find_def(Defs defs, std::string_view name);

/// Returns a sentence that names the key and says why the value is invalid, or an empty text.
std::string value_problem(const ConfigDef& def, std::string_view value);

/// Spells a value as Kafka describes it: without blanks around it or its items, and with one
/// spelling for each number and boolean. A value that does not parse stays as it is.
std::string normal_form(const ConfigDef& def, std::string_view value);

/// Splits a list at its commas, trims the items and drops empty ones.
std::vector<std::string> split_list(std::string_view value);
std::string join_list(const std::vector<std::string>& items);

std::optional<std::int64_t> parse_integer(std::string_view text);
std::optional<bool> parse_boolean(std::string_view text);

}  // namespace weir::broker::config
