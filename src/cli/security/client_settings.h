// ClientSettings: how a command reaches its cluster, from weir's options and from Kafka's
// `client.properties`. An option or its variable counts before the file.
//
// The file may use the names of Java or of librdkafka. Its keys for other things than addresses,
// TLS and SASL are passed over, as Kafka's tools do.
// Tests: client_settings_test.cc, tests/e2e/test_client_security.py.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/console.h"
#include "cli/settings.h"
#include "client/cluster.h"
#include "rt/tls/context.h"

namespace weir::cli {

struct ClientTls {
  rt::tls::Material material;
  rt::tls::ClientRules rules;
};

struct ClientSettings {
  /// The password of its credentials is empty if it is still to be asked for.
  client::ClusterOptions cluster;
  std::optional<ClientTls> tls;
  /// These sentences name keys of the file that are about security and have no effect.
  std::vector<std::string> notes;
};

/// Errors name the option or key, and never repeat a secret.
Result<ClientSettings> client_settings(const Settings& settings, const ReadFile& read_file);

}  // namespace weir::cli
