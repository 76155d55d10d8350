#include "rt/tls/context.h"

#include <algorithm>

#include "base/ensure.h"
#include "rt/tls/key_store.h"

namespace weir::rt::tls {
namespace {

/// A peer that has proved nothing yet may send this much of certificates.
constexpr long kClientChainBytesMax = 20L << 10;

std::unexpected<Error> wrong(std::string message) {
  return fail(ErrorCode::invalid_argument, std::move(message));
}

WallMillis millis_of(const ASN1_TIME* time) {
  const std::unique_ptr<ASN1_TIME, decltype(&ASN1_TIME_free)> epoch(ASN1_TIME_set(nullptr, 0),
                                                                    ASN1_TIME_free);
  int days = 0;
  int seconds = 0;
  ASN1_TIME_diff(&days, &seconds, epoch.get(), time);
  return WallMillis((std::int64_t{days} * 86'400 + seconds) * 1'000);
}

Result<void> limit_versions(SSL_CTX* context, const std::vector<std::string>& versions) {
  if (versions.empty()) return {};
  const bool older = std::ranges::count(versions, "TLSv1.2") > 0;
  const bool newer = std::ranges::count(versions, "TLSv1.3") > 0;
  if (!older && !newer) return wrong("the versions of TLS include neither TLSv1.2 nor TLSv1.3");
  if (!older) SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  if (!newer) SSL_CTX_set_max_proto_version(context, TLS1_2_VERSION);
  return {};
}

/// OpenSSL keeps one list for each version, and a version whose list is empty must be turned off.
Result<void> limit_ciphers(SSL_CTX* context, const std::vector<std::string>& ciphers) {
  if (ciphers.empty()) return {};
  std::string older;
  std::string newer;
  for (const std::string& cipher : ciphers) {
    const std::string_view name = OPENSSL_cipher_name(cipher.c_str());
    if (name == "(NONE)")
      return wrong("there is no cipher suite " + cipher +
                   "; `openssl ciphers -stdname` lists them");
    std::string& list = cipher.contains("_WITH_") ? older : newer;
    list.append(list.empty() ? "" : ":").append(name);
  }
  if (older.empty()) SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  if (newer.empty()) SSL_CTX_set_max_proto_version(context, TLS1_2_VERSION);
  if ((!older.empty() && SSL_CTX_set_cipher_list(context, older.c_str()) != 1) ||
      (!newer.empty() && SSL_CTX_set_ciphersuites(context, newer.c_str()) != 1))
    return wrong("the cipher suites cannot be used: " + take_error());
  return {};
}

}  // namespace

Context::Context() : context_(SSL_CTX_new(TLS_method()), SSL_CTX_free) {
  SSL_CTX* context = context_.get();
  ENSURE(context != nullptr);
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_dh_auto(context, 1);
  // As in Java, any trusted certificate ends a chain, not only one that signed itself.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
}

Result<void> Context::take_identity(const Material& material) {
  const Source& source = *material.certificates;
  Result<KeyStore> own = read_key_store(source);
  if (!own) return std::unexpected(own.error());
  if (own->certificates.empty()) return wrong(source.name + " holds no certificate");
  if (material.key) {
    Result<KeyStore> of_key = read_key_store(*material.key);
    if (!of_key) return std::unexpected(of_key.error());
    own->key = std::move(of_key->key);
  }
  const std::string& key_name = material.key ? material.key->name : source.name;
  if (!own->key) return wrong(key_name + " holds no private key; name the file that does");
  if (X509_check_private_key(own->certificates.front().get(), own->key.get()) != 1) {
    ERR_clear_error();
    return wrong("the key in " + key_name + " does not belong to the first certificate in " +
                 source.name);
  }
  for (const Owned<X509>& certificate : own->certificates) {
    const bool first = !expiry_;
    const long taken = first ? SSL_CTX_use_certificate(context_.get(), certificate.get())
                             : SSL_CTX_add1_chain_cert(context_.get(), certificate.get());
    if (taken != 1) return wrong(source.name + " cannot be used: " + take_error());
    const WallMillis expiry = millis_of(X509_get0_notAfter(certificate.get()));
    beginning_ = std::max(beginning_, millis_of(X509_get0_notBefore(certificate.get())));
    expiry_ = std::min(expiry_.value_or(expiry), expiry);
  }
  if (SSL_CTX_use_PrivateKey(context_.get(), own->key.get()) != 1)
    return wrong(key_name + " cannot be used: " + take_error());
  return {};
}

Result<void> Context::take_trusted(const Source& trusted) {
  const Result<KeyStore> store = read_key_store(trusted);
  if (!store) return std::unexpected(store.error());
  if (store->certificates.empty()) return wrong(trusted.name + " holds no certificate");
  for (const Owned<X509>& certificate : store->certificates)
    if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context_.get()), certificate.get()) != 1)
      return wrong(trusted.name + " cannot be used: " + take_error());
  return {};
}

Result<Context> Context::for_server(const Material& material, const ServerRules& rules) {
  if (!material.certificates) return wrong("a TLS server needs a certificate");
  Context made;
  SSL_CTX* context = made.context_.get();
  WEIR_TRY(made.take_identity(material));
  WEIR_TRY(limit_versions(context, rules.versions));
  WEIR_TRY(limit_ciphers(context, rules.ciphers));
  const long newest = SSL_CTX_get_max_proto_version(context);
  if (newest != 0 && newest < SSL_CTX_get_min_proto_version(context))
    return wrong("none of the cipher suites fits the versions of TLS");
  if (rules.client_auth == ClientAuth::none) return made;
  if (!material.trusted) return wrong("certificates of clients need an authority that signs them");
  WEIR_TRY(made.take_trusted(*material.trusted));
  const bool required = rules.client_auth == ClientAuth::required;
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | (required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0),
                     nullptr);
  SSL_CTX_set_max_cert_list(context, kClientChainBytesMax);
  return made;
}

Result<Context> Context::for_client(const Material& material, ClientRules rules) {
  Context made;
  made.check_host_name_ = rules.check_host_name;
  if (material.key && !material.certificates)
    return wrong(material.key->name + " needs the certificate that belongs to it");
  if (material.certificates) WEIR_TRY(made.take_identity(material));
  if (material.trusted) {
    WEIR_TRY(made.take_trusted(*material.trusted));
  } else {
    SSL_CTX_set_default_verify_paths(made.context_.get());
  }
  SSL_CTX_set_verify(made.context_.get(), SSL_VERIFY_PEER, nullptr);
  return made;
}

}  // namespace weir::rt::tls
