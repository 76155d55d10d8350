// Context: the certificates and rules with which TLS connections are made.
//
// A context never changes, and any thread may use it. Copies share it, and a stream keeps the one
// it began with, so new certificates are a new context and break no connection. Sessions are never
// resumed: each connection shows its certificate to the context of its day.
// Tests: context_test.cc, stream_test.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/secret.h"
#include "base/time.h"

struct ssl_ctx_st;

namespace weir::rt::tls {

/// Certificates, a private key or both, as PEM or PKCS12.
struct Source {
  /// Messages call the source by this name, such as "--tls-cert broker.pem".
  std::string name;
  Secret bytes;
  /// The password opens a PKCS12 file or an encrypted key.
  Secret password = {};

  friend bool operator==(const Source&, const Source&) = default;
};

struct Material {
  /// Our own certificate comes first, and then those that signed it.
  std::optional<Source> certificates = {};
  /// The key is needed if `certificates` does not hold it.
  std::optional<Source> key = {};
  /// The peer's certificate must be, or be signed by, one of these. Without them, a client trusts
  /// what its machine trusts.
  std::optional<Source> trusted = {};

  friend bool operator==(const Material&, const Material&) = default;
};

enum class ClientAuth : std::uint8_t { none, requested, required };

struct ServerRules {
  ClientAuth client_auth = ClientAuth::none;
  /// Versions are spelt "TLSv1.2" and "TLSv1.3"; older ones are ignored. Empty means both.
  std::vector<std::string> versions = {};
  /// Cipher suites have their standard names. Empty means OpenSSL's choice.
  std::vector<std::string> ciphers = {};
};

struct ClientRules {
  /// Whether the server's certificate must name the host that was connected to.
  bool check_host_name = true;
};

class Context {
 public:
  /// Errors of both: invalid_argument, naming the source and the remedy.
  static Result<Context> for_server(const Material& material, const ServerRules& rules);
  static Result<Context> for_client(const Material& material, ClientRules rules = {});
  /// Makes a key and a certificate that signs itself, for either end of TLS 1.3. The other end must
  /// have a key too, and any is accepted: the caller judges Stream::peer_key_fingerprint.
  static Result<Context> with_fresh_key();

  /// When the first of our own certificates expires; nothing if we have none.
  std::optional<WallMillis> expiry() const { return expiry_; }
  /// Whether all of our own certificates have begun and none has expired.
  bool is_valid_at(WallMillis now) const { return beginning_ <= now && now <= expiry_; }
  /// A fresh key has a fingerprint of 43 characters: the SHA-256 of its public half, in base64url.
  const std::string& key_fingerprint() const { return key_fingerprint_; }

 private:
  friend class Stream;
  Context();
  Result<void> take_identity(const Material& material);
  Result<void> take_trusted(const Source& trusted);

  /// Shared, because OpenSSL counts the references of its streams to it as well.
  std::shared_ptr<ssl_ctx_st> context_;
  WallMillis beginning_{INT64_MIN};
  std::optional<WallMillis> expiry_;
  std::string key_fingerprint_;
  bool check_host_name_ = false;
};

/// The context that new connections of a listener get. One thread replaces it while others read it.
class CurrentContext {
 public:
  explicit CurrentContext(Context context) : context_(std::move(context)) {}

  Context get() const {
    const std::scoped_lock lock(mutex_);
    return context_;
  }
  void set(Context context) {
    const std::scoped_lock lock(mutex_);
    context_ = std::move(context);
  }

 private:
  mutable std::mutex mutex_;
  Context context_;
};

}  // namespace weir::rt::tls
