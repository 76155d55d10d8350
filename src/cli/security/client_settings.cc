#include "cli/security/client_settings.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "cli/security/client_properties.h"
#include "cli/security/prompt.h"
#include "client/bootstrap.h"

namespace weir::cli {
namespace {

std::unexpected<Error> wrong(const Setting& setting, const std::string& what) {
  return fail(ErrorCode::invalid_argument, setting.source + ": " + what);
}

std::string upper_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

/// Hands out each key of the file once, so that those remain which nobody has asked for.
struct Sources {
  const Settings& settings;
  const ReadFile& read_file;
  Properties file = {};

  /// Returns the value of the first of these keys that is there. Kafka trims values.
  std::optional<Setting> take(std::initializer_list<std::string_view> keys) {
    std::optional<Setting> found;
    for (const std::string_view key : keys) {
      auto entry = file.extract(std::string(key));
      if (!entry || found) continue;
      entry.mapped().erase(entry.mapped().find_last_not_of(" \t") + 1);
      found = {entry.mapped(), entry.key() + " in " + settings.text("command-config")};
    }
    return found;
  }
  std::string take_text(std::string_view key) { return take({key}).value_or(Setting()).text; }
  std::optional<Setting> option_or(std::string_view option, std::optional<Setting> of_file) const {
    return settings.has(option) && settings.one(option).source != "default" ? settings.one(option)
                                                                            : std::move(of_file);
  }
};

/// One part of the material for TLS, which is in a file or stands in the properties as PEM.
struct Part {
  std::optional<Setting> path;
  std::optional<Setting> pem;
  Secret password;
};

Result<void> load(const Sources& sources, const Part& part, std::optional<rt::tls::Source>& into) {
  if (part.path && !part.path->text.empty()) {
    Result<std::string> bytes = sources.read_file(part.path->text);
    if (!bytes) return with_context(bytes.error(), part.path->source);
    into = {part.path->source + " (" + part.path->text + ")", Secret(std::move(*bytes)),
            part.password};
  } else if (part.pem) {
    into = {part.pem->source, Secret(part.pem->text), part.password};
  }
  return {};
}

Result<ClientTls> read_tls(Sources& in) {
  // The bytes tell PEM from PKCS12.
  in.take({"ssl.truststore.type", "ssl.keystore.type"});
  const std::string key_password = in.take_text("ssl.key.password");
  const std::string store_password = in.take_text("ssl.keystore.password");
  const Part trusted{
      in.option_or("tls-ca", in.take({"ssl.truststore.location", "ssl.ca.location"})),
      in.take({"ssl.truststore.certificates", "ssl.ca.pem"}),
      Secret(in.take_text("ssl.truststore.password"))};
  const Part own{
      in.option_or("tls-cert", in.take({"ssl.keystore.location", "ssl.certificate.location"})),
      in.take({"ssl.keystore.certificate.chain", "ssl.certificate.pem"}),
      Secret(store_password.empty() ? key_password : store_password)};
  const Part key{in.option_or("tls-key", in.take({"ssl.key.location"})),
                 in.take({"ssl.keystore.key", "ssl.key.pem"}), Secret(key_password)};
  ClientTls tls;
  WEIR_TRY(load(in, trusted, tls.material.trusted));
  WEIR_TRY(load(in, own, tls.material.certificates));
  WEIR_TRY(load(in, key, tls.material.key));
  if (tls.material.key && !tls.material.certificates)
    return fail(ErrorCode::invalid_argument,
                tls.material.key->name + " needs its certificate; give --tls-cert FILE");
  if (const auto check = in.take({"ssl.endpoint.identification.algorithm"}))
    tls.rules.check_host_name = !check->text.empty() && check->text != "none";
  return tls;
}

Result<client::Credentials> credentials_in_file(Sources& in) {
  client::Credentials credentials{.user = in.take_text("sasl.username"),
                                  .password = Secret(in.take_text("sasl.password"))};
  const std::optional<Setting> jaas = in.take({"sasl.jaas.config"});
  if (!jaas) return credentials;
  Result<Properties> options = parse_jaas_options(jaas->text);
  if (!options) return with_context(options.error(), jaas->source);
  credentials.user = (*options)["username"];
  credentials.password = Secret((*options)["password"]);
  credentials.is_token = upper_case((*options)["tokenauth"]) == "TRUE";
  return credentials;
}

/// The options for a password belong to --user. They never go to a user that the file names.
Result<client::Credentials> credentials_of_options(const Sources& in) {
  const Settings& settings = in.settings;
  Result<Secret> password;
  if (settings.has("password-file"))
    password = password_in_file(settings.one("password-file"), in.read_file);
  else if (settings.has("password"))
    password = Secret(settings.text("password"));
  if (!password) return std::unexpected(password.error());
  return client::Credentials{.user = settings.text("user"), .password = std::move(*password)};
}

Result<client::Credentials> read_credentials(Sources& in) {
  Result<client::Credentials> credentials = credentials_in_file(in);
  // Who names a file with a user means that user, whatever WEIR_USER says.
  const bool file_names_user = credentials && !credentials->user.empty();
  if (in.settings.is_given("user") || (in.settings.has("user") && !file_names_user))
    credentials = credentials_of_options(in);
  if (!credentials) return credentials;
  if (const auto mechanism =
          in.option_or("sasl-mechanism", in.take({"sasl.mechanism", "sasl.mechanisms"}))) {
    credentials->scram = auth::scram_mechanism_of(upper_case(mechanism->text));
    if (!credentials->scram && upper_case(mechanism->text) != "PLAIN")
      return wrong(*mechanism,
                   "weir's commands sign in with SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN");
  }
  if (credentials->user.empty())
    return wrong(in.settings.one("command-config"),
                 "it asks for SASL and names no user; add sasl.jaas.config, or give --user");
  return credentials;
}

Result<void> check_sign_in_options(const Settings& settings, bool signs_in) {
  if (settings.is_given("password"))
    return wrong(settings.one("password"),
                 "others can read a command line; use --password-file or WEIR_PASSWORD");
  // The commands that set a password take it from that file.
  if (settings.is_given("password-file") && !settings.has("user") &&
      !settings.command().find("new-password-file"))
    return wrong(settings.one("password-file"), "whose password is it? Give --user");
  if (settings.is_given("sasl-mechanism") && !signs_in)
    return wrong(settings.one("sasl-mechanism"), "who is to sign in? Give --user");
  return {};
}

Result<Properties> read_properties(const Settings& settings, const ReadFile& read_file) {
  if (!settings.has("command-config")) return Properties();
  const Setting& path = settings.one("command-config");
  const Result<std::string> text = read_file(path.text);
  if (!text) return with_context(text.error(), path.source);
  Result<Properties> properties = parse_java_properties(*text);
  if (!properties) return with_context(properties.error(), path.text);
  return properties;
}

Result<std::string> read_protocol(Sources& in) {
  const std::optional<Setting> given = in.take({"security.protocol"});
  std::string name = given ? upper_case(given->text) : "PLAINTEXT";
  if (given && name != "PLAINTEXT" && name != "SSL" && name != "SASL_PLAINTEXT" &&
      name != "SASL_SSL")
    return wrong(*given, "it is none of PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL");
  return name;
}

/// WEIR_TLS_CERT does not ask for TLS: a broker beside the command has that variable too.
bool wants_tls(const Settings& settings, std::string_view protocol) {
  if (settings.has("tls")) return settings.flag("tls");
  return protocol.ends_with("SSL") || settings.has("tls-ca") || settings.is_given("tls-cert") ||
         settings.is_given("tls-key");
}

}  // namespace

Result<ClientSettings> client_settings(const Settings& settings, const ReadFile& read_file) {
  Result<Properties> file = read_properties(settings, read_file);
  if (!file) return std::unexpected(file.error());
  Sources in{settings, read_file, std::move(*file)};
  const Result<std::string> protocol = read_protocol(in);
  if (!protocol) return std::unexpected(protocol.error());
  const bool signs_in = settings.has("user") || protocol->starts_with("SASL");
  WEIR_TRY(check_sign_in_options(settings, signs_in));

  const Setting bootstrap =
      in.option_or("bootstrap", in.take({"bootstrap.servers"})).value_or(settings.one("bootstrap"));
  auto endpoints = client::parse_bootstrap(bootstrap.text);
  if (!endpoints) return with_context(endpoints.error(), bootstrap.source);
  ClientSettings out;
  out.cluster.bootstrap = std::move(*endpoints);
  out.cluster.client_id = in.take({"client.id"}).value_or(Setting{"weir-cli", ""}).text;
  if (signs_in) {
    Result<client::Credentials> credentials = read_credentials(in);
    if (!credentials) return std::unexpected(credentials.error());
    out.cluster.credentials = std::move(*credentials);
  }
  if (wants_tls(settings, *protocol)) {
    Result<ClientTls> tls = read_tls(in);
    if (!tls) return std::unexpected(tls.error());
    out.tls = std::move(*tls);
  }
  for (const auto& [key, value] : in.file)
    if (key.starts_with("ssl.") || key.starts_with("sasl."))
      out.notes.push_back(key + " in " + settings.text("command-config") + " has no effect");
  return out;
}

}  // namespace weir::cli
