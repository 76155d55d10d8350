#include "rt/tls/fresh_key.h"

#include <algorithm>
#include <array>

#include "rt/tls/context.h"

namespace weir::rt::tls {
namespace {

/// One small certificate is all that the other side has to show.
constexpr long kChainBytesMax = 4L << 10;

/// TLS still makes the other side prove that it has the key of its certificate.
int accept_any_certificate(X509_STORE_CTX*, void*) { return 1; }

/// Nobody reads the name or the dates, but other TLS libraries refuse a certificate without them.
Owned<X509> certificate_of(EVP_PKEY* key) {
  constexpr std::array<unsigned char, 5> kName{"weir"};
  Owned<X509> made(X509_new());
  X509_NAME* name = made ? X509_get_subject_name(made.get()) : nullptr;
  const bool done =
      name != nullptr &&
      X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, kName.data(), -1, -1, 0) == 1 &&
      X509_set_issuer_name(made.get(), name) == 1 &&
      ASN1_INTEGER_set(X509_get_serialNumber(made.get()), 1) == 1 &&
      ASN1_TIME_set_string(X509_getm_notBefore(made.get()), "700101000000Z") == 1 &&
      ASN1_TIME_set_string(X509_getm_notAfter(made.get()), "99991231235959Z") == 1 &&
      X509_set_pubkey(made.get(), key) == 1 && X509_sign(made.get(), key, EVP_sha256()) > 0;
  return done ? std::move(made) : nullptr;
}

}  // namespace

std::string key_fingerprint_of(const X509* certificate) {
  unsigned char* encoded = nullptr;
  const int size = certificate ? i2d_X509_PUBKEY(X509_get_X509_PUBKEY(certificate), &encoded) : 0;
  std::array<unsigned char, 32> digest{};
  const bool hashed = size > 0 && EVP_Digest(encoded, static_cast<std::size_t>(size), digest.data(),
                                             nullptr, EVP_sha256(), nullptr) == 1;
  OPENSSL_free(encoded);
  if (!hashed) return {};
  std::array<unsigned char, 45> base64{};
  EVP_EncodeBlock(base64.data(), digest.data(), digest.size());
  std::string text(base64.begin(), std::ranges::find(base64, '='));
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

Result<Context> Context::with_fresh_key() {
  Context made;
  SSL_CTX* context = made.context_.get();
  const Owned<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  const Owned<X509> certificate = key ? certificate_of(key.get()) : nullptr;
  made.key_fingerprint_ = key_fingerprint_of(certificate.get());
  if (made.key_fingerprint_.empty() || SSL_CTX_use_certificate(context, certificate.get()) != 1 ||
      SSL_CTX_use_PrivateKey(context, key.get()) != 1)
    return fail(ErrorCode::configuration, "OpenSSL cannot make a key: " + take_error());
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  SSL_CTX_set_cert_verify_callback(context, accept_any_certificate, nullptr);
  SSL_CTX_set_max_cert_list(context, kChainBytesMax);
  return made;
}

}  // namespace weir::rt::tls
