// What the readers of a broker's options share. Private to options.cc and its neighbours.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "app/options.h"
#include "cli/settings.h"

namespace weir::app {

inline std::unexpected<Error> wrong(const cli::Setting& setting, std::string_view what) {
  return fail(ErrorCode::invalid_argument,
              setting.source + ": '" + setting.text + "' " + std::string(what));
}

inline bool is_name(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-' || c == '.';
  });
}

inline std::optional<std::string> text_of(const cli::Settings& settings, std::string_view name) {
  if (!settings.has(name)) return std::nullopt;
  return settings.text(name);
}

/// Reads what only a gateway has. `options.kafka` must be read already.
Result<void> read_gateway(const cli::Settings& settings, BrokerOptions& options);
/// Reads the listeners, the admin address and their TLS. `options.kafka` must be read already.
Result<void> read_ports(const cli::Settings& settings, BrokerOptions& options);
/// Reads the broker's zone and those of its clients. The listeners must be read already.
Result<void> read_zones(const cli::Settings& settings, BrokerOptions& options);

}  // namespace weir::app
