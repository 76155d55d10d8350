#include "app/tls_settings.h"

#include <utility>

#include "app/load_settings.h"
#include "broker/config/listener_values.h"

namespace weir::app {
namespace {

using broker::config::StaticValues;
using rt::tls::ClientAuth;

/// Kafka's options as one listener sees them.
struct KafkaValues {
  const StaticValues& given;
  std::string_view listener;

  const std::string* find(std::string_view key) const {
    return broker::config::listener_value(given, {listener}, key);
  }
  std::string text(std::string_view key) const { return find(key) ? *find(key) : std::string(); }
  /// Whether the value that counts is the listener's own.
  bool is_own(std::string_view key) const {
    const auto general = given.find(key);
    return find(key) != nullptr && (general == given.end() || find(key) != &general->second);
  }
  std::optional<TlsInput> pem(const char* key, const Secret& password) const {
    if (!find(key)) return std::nullopt;
    return TlsInput{{key, Secret(text(key)), password}};
  }
};

std::optional<TlsInput> file(std::string_view option, const std::optional<std::string>& path,
                             const Secret& password) {
  if (!path) return std::nullopt;
  return TlsInput{{std::string(option) + " " + *path, Secret(), password}, path};
}

/// Returns whether there is a certificate.
bool take_identity(const TlsOptions& own, const KafkaValues& kafka, TlsSettings& settings) {
  constexpr const char* kStore = "ssl.keystore.location";
  constexpr const char* kChain = "ssl.keystore.certificate.chain";
  if (own.certificate && !kafka.is_own(kStore) && !kafka.is_own(kChain)) {
    settings.certificates = *file("--tls-cert", own.certificate, own.password);
    settings.key = file("--tls-key", own.key, own.password);
    return true;
  }
  const Secret of_key(kafka.text("ssl.key.password"));
  if (kafka.find(kStore) && (kafka.is_own(kStore) || !kafka.is_own(kChain))) {
    const Secret of_store(kafka.text("ssl.keystore.password"));
    const bool is_pem = kafka.text("ssl.keystore.type") == "PEM" || of_store.empty();
    settings.certificates = *file(kStore, kafka.text(kStore), is_pem ? of_key : of_store);
    return true;
  }
  if (!kafka.find(kChain)) return false;
  settings.certificates = *kafka.pem(kChain, of_key);
  settings.key = kafka.pem("ssl.keystore.key", of_key);
  return true;
}

std::optional<TlsInput> trusted_of(const TlsOptions& own, const KafkaValues& kafka) {
  constexpr const char* kStore = "ssl.truststore.location";
  constexpr const char* kPem = "ssl.truststore.certificates";
  if (own.client_ca && !kafka.is_own(kStore) && !kafka.is_own(kPem))
    return file("--tls-client-ca", own.client_ca, own.password);
  if (kafka.find(kStore) && (kafka.is_own(kStore) || !kafka.is_own(kPem)))
    return file(kStore, kafka.text(kStore), Secret(kafka.text("ssl.truststore.password")));
  return kafka.pem(kPem, Secret());
}

/// As in Kafka, a listener that has another way to sign in asks for certificates only if an option
/// with its prefix says so.
ClientAuth client_auth_of(const TlsOptions& own, const KafkaValues& kafka, Protocol protocol) {
  constexpr const char* kKey = "ssl.client.auth";
  std::string word = kafka.text(kKey);
  if (!kafka.is_own(kKey)) {
    if (protocol != Protocol::ssl) return ClientAuth::none;
    word = own.client_auth.value_or(own.client_ca && word.empty() ? "required" : word);
  }
  if (word.empty() || word == "none") return ClientAuth::none;
  return word == "requested" ? ClientAuth::requested : ClientAuth::required;
}

Result<void> read_into(std::optional<rt::tls::Source>& source,
                       const std::optional<TlsInput>& input) {
  if (!input) return {};
  source = input->source;
  if (!input->path) return {};
  Result<std::string> bytes = read_small_file(*input->path);
  if (!bytes) return with_context(bytes.error(), source->name.substr(0, source->name.find(' ')));
  source->bytes = Secret(std::move(*bytes));
  return {};
}

}  // namespace

Result<TlsSettings> tls_settings(const TlsOptions& own, const StaticValues& given,
                                 const ListenOption& listener) {
  const KafkaValues kafka{given, listener.name};
  TlsSettings settings;
  if (!take_identity(own, kafka, settings))
    return fail(ErrorCode::invalid_argument,
                "TLS needs a certificate; give --tls-cert FILE and --tls-key FILE, or Kafka's "
                "ssl.keystore.location");
  settings.rules = {client_auth_of(own, kafka, listener.protocol),
                    broker::config::split_list(kafka.text("ssl.enabled.protocols")),
                    broker::config::split_list(kafka.text("ssl.cipher.suites"))};
  settings.mapping_rules = kafka.text("ssl.principal.mapping.rules");
  if (settings.rules.client_auth == ClientAuth::none) return settings;
  settings.trusted = trusted_of(own, kafka);
  if (!settings.trusted)
    return fail(ErrorCode::invalid_argument,
                "certificates of clients need the authority that signs them; give --tls-client-ca "
                "FILE, or Kafka's ssl.truststore.location");
  return settings;
}

Result<rt::tls::Material> read_material(const TlsSettings& settings) {
  rt::tls::Material material;
  WEIR_TRY(read_into(material.certificates, settings.certificates));
  WEIR_TRY(read_into(material.key, settings.key));
  WEIR_TRY(read_into(material.trusted, settings.trusted));
  return material;
}

}  // namespace weir::app
