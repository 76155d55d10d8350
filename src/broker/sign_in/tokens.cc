#include "broker/sign_in/tokens.h"

#include <string>

namespace weir::broker {

using api::SecurityKind;

std::optional<auth::DelegationToken> find_token(const api::SecurityApi& security,
                                                std::string_view id) {
  const api::SecurityRecords& records = security.records(SecurityKind::token);
  const auto found = records.find(id);
  if (found == records.end()) return std::nullopt;
  return auth::parse_token({found->first, found->second});
}

std::vector<auth::DelegationToken> find_tokens(const api::SecurityApi& security,
                                               const TokenFilter& filter) {
  std::vector<auth::DelegationToken> tokens;
  for (const auto& [id, value] : security.records(SecurityKind::token))
    if (const auto token = auth::parse_token({id, value}); token && filter(*token))
      tokens.push_back(*token);
  return tokens;
}

api::SecurityChange change_of_tokens(const api::SecurityApi& security) {
  return {.guards = {{SecurityKind::token, security.version(SecurityKind::token)}}};
}

api::SecurityChange removal_of_tokens(const api::SecurityApi& security, const TokenFilter& filter) {
  const std::vector<auth::DelegationToken> tokens = find_tokens(security, filter);
  api::SecurityChange change = change_of_tokens(security);
  change.writes.reserve(tokens.size());
  for (const auth::DelegationToken& token : tokens)
    change.writes.push_back({SecurityKind::token, std::string(token.id), std::nullopt});
  return change;
}

}  // namespace weir::broker
