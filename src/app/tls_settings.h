// From weir's options and Kafka's to the TLS of one listener.
//
// An option with the listener's prefix counts before weir's `--tls-…`, and those before Kafka's
// without a prefix. The certificate and its key always come from the same of these three.
// Tests: tls_settings_test.cc.
#pragma once

#include <optional>
#include <string>

#include "app/options.h"
#include "broker/config/sources.h"
#include "rt/tls/context.h"

namespace weir::app {

/// The admin pages take the options of a listener with this name.
inline constexpr std::string_view kAdminListener = "ADMIN";

/// A source of certificates or of a key, whose bytes are either given or in a file.
struct TlsInput {
  rt::tls::Source source;
  std::optional<std::string> path = {};
};

struct TlsSettings {
  TlsInput certificates;
  std::optional<TlsInput> key;
  std::optional<TlsInput> trusted;
  rt::tls::ServerRules rules;
  std::string mapping_rules;
};

/// Errors: invalid_argument, naming the option that is missing.
Result<TlsSettings> tls_settings(const TlsOptions& own, const broker::config::StaticValues& given,
                                 const ListenOption& listener);

/// Reads the files, which blocks. Errors: those of `read_small_file`.
Result<rt::tls::Material> read_material(const TlsSettings& settings);

}  // namespace weir::app
