#include "cli/security/remedies.h"

#include <utility>

namespace weir::cli {
namespace {

/// The first row whose words are in the message counts.
constexpr std::pair<std::string_view, std::string_view> kRemedies[] = {
    {"no user is given", "give --user or --command-config"},
    {"expects no sign-in", "leave out --user, or name a listener with SASL in --bootstrap"},
    {"the listener has no", "--sasl-mechanism chooses another"},
    {"cannot sign in", "check --user, its password and --sasl-mechanism"},
    {"expects TLS", "give --tls, or --tls-ca FILE for an authority of your own"},
    {"ApiVersions: the broker closed",
     "if the listener has TLS, give --tls or --tls-ca; if not, is a broker running there?"},
    {"has no TLS", "leave out the options for TLS"},
    {"have TLS?", ""},
    {"mismatch", "--bootstrap and the advertised address must be names in the certificate"},
    {"certificate has expired", "the broker needs a new certificate"},
    {"certificate is not accepted", "--tls-ca names the authority that signed it"},
    {"TLS handshake failed", "the listener may want --tls-cert, signed by an authority it trusts"},
    {"AUTHORIZATION_FAILED", "a super user can allow it with `weir acl create`"},
    {"`weir feature raise", ""},
};

}  // namespace

std::optional<std::string_view> security_remedy(const Error& error) {
  if (!error.is(ErrorCode::configuration) && !error.is(ErrorCode::unsupported)) return std::nullopt;
  for (const auto& [words, remedy] : kRemedies)
    if (error.message.contains(words)) return remedy;
  return std::nullopt;
}

std::optional<std::string_view> remedy_in_file(const Error& error) {
  if (!security_remedy(error) || error.message.contains("the listener has no")) return std::nullopt;
  if (error.message.contains("expects no sign-in"))
    return "take SASL out of security.protocol in the file of --command-config, or name a listener "
           "with SASL in --bootstrap";
  if (error.message.contains("cannot sign in"))
    return "check the user, the password and sasl.mechanism in the file of --command-config";
  return std::nullopt;
}

}  // namespace weir::cli
