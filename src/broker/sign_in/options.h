// SignInOptions: which listeners need SASL and on what terms, from Kafka's options.
//
// Most options may have the prefix of a listener, and some that of a mechanism as well
// (docs/security.md). They are read once, at the start. Tests: options_test.cc.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/jwt.h"
#include "base/result.h"
#include "base/secret.h"
#include "base/time.h"
#include "broker/config/sources.h"

namespace weir::broker {

inline constexpr std::string_view kPlain = "PLAIN";
inline constexpr std::string_view kOAuthBearer = "OAUTHBEARER";

struct OAuthOptions {
  std::string keys_url;
  /// This is the path in the URL, if that names a file.
  std::optional<std::string> keys_file;
  Duration refresh_interval{};
  /// After a failed fetch, the pause doubles from the first of these to the second.
  Duration backoff_min{};
  Duration backoff_max{};
  auth::JwtRules rules;
};

struct OfferedMechanism {
  std::string name;
  /// `connections.max.reauth.ms` limits the sessions of this mechanism.
  std::optional<Duration> lifetime_max = {};
};

struct SaslListener {
  std::vector<OfferedMechanism> mechanisms;
  /// A failure is answered no sooner than `connection.failed.authentication.delay.ms`.
  Duration failure_delay{};
  std::size_t frame_bytes_max = 0;
  /// These options are there if OAUTHBEARER is offered.
  std::optional<OAuthOptions> oauth;

  /// Returns null unless the mechanism is offered.
  const OfferedMechanism* find(std::string_view mechanism) const;
};

struct TokenOptions {
  Secret secret_key;
  Duration lifetime_max{};
  Duration renewal_period{};
  Duration removal_interval{};
};

struct SignInOptions {
  std::map<std::string, SaslListener, std::less<>> listeners;
  /// Delegation tokens need `delegation.token.secret.key`.
  std::optional<TokenOptions> tokens;
};

/// `listeners` names those that need SASL. Errors: invalid_argument, with the remedy.
Result<SignInOptions> sign_in_options(const config::StaticValues& given,
                                      const std::vector<std::string>& listeners);

}  // namespace weir::broker
