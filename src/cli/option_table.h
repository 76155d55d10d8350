// Option tables: what a command accepts, written down once.
//
// One table per command gives its parser, its environment variables, its --help, its shell
// completion and the sources shown by --print-config, so none of them can be forgotten. Tables are
// constants; nothing here registers itself anywhere.
//
// Tests: arguments_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

/// Decides how a value is checked, wherever it came from.
enum class OptionKind : std::uint8_t {
  flag,      // no value on the command line; true or false elsewhere
  text,      // anything
  integer,   // a whole number within [least, most]
  size,      // 256MiB
  duration,  // 7d, forever
  url,       // ${VAR} is expanded; has a scheme, or is a path
  http_url,  // ${VAR} is expanded; HOST:PORT becomes http://HOST:PORT
  choice,    // one of `choices`
  file,      // a path
};

/// What several values of one option mean.
enum class Repeat : std::uint8_t {
  last,   // the last one of the strongest source counts
  list,   // all of the strongest source count
  merge,  // all of all sources, weakest source first
};

struct OptionSpec {
  /// The option's name, without the dashes.
  std::string_view name;
  OptionKind kind = OptionKind::text;
  /// What --help calls the value, such as "HOST:PORT".
  std::string_view value_name;
  std::string_view help;
  /// The default, which applies when no source has a value; empty if there is none.
  std::string_view fallback = {};
  /// How --help describes the default where it is not a constant.
  std::string_view fallback_note = {};
  /// The allowed values, separated by '|'.
  std::string_view choices = {};
  Repeat repeat = Repeat::last;
  /// What stands between several values in the environment and in a file.
  char separator = ',';
  std::int64_t least = INT64_MIN;  // for a text option, 1 means that it may not be empty
  std::int64_t most = INT64_MAX;
  /// Whether WEIR_<NAME> and a configuration file may set it.
  bool from_environment = false;
  /// Whether --print-config masks the value.
  bool secret = false;
  /// The short form, such as 'b' for -b; 0 if there is none.
  char letter = 0;
};

/// Turns "flush-interval-max" into "WEIR_FLUSH_INTERVAL_MAX".
std::string environment_name(const OptionSpec& option);

struct CommandSpec {
  /// Words after "weir": "topic create".
  std::string_view path;
  std::string_view summary;
  /// Paragraphs for --help.
  std::string_view description = {};
  /// The positional arguments in the usage line, such as "NAME…"; empty if there are none.
  std::string_view positionals = {};
  std::size_t positionals_min = 0;
  std::size_t positionals_max = 0;
  std::span<const OptionSpec> options = {};
  /// Options that several commands have in common.
  std::span<const OptionSpec> common = {};
  /// Example command lines for --help.
  std::string_view examples = {};

  /// Returns the command's own options and the common ones.
  std::vector<const OptionSpec*> all_options() const;
  /// Returns the option of that name, or null.
  const OptionSpec* find(std::string_view name) const;
};

/// The one of `candidates` that `word` was probably meant to be, or nothing.
std::string_view closest(std::string_view word, std::span<const std::string_view> candidates);

}  // namespace weir::cli
