#include "broker/sign_in/users.h"

#include <algorithm>

namespace weir::broker {

std::optional<auth::Credential> find_credential(const api::SecurityApi& security,
                                                auth::CredentialName name) {
  if (!auth::check_user_name(name.user)) return std::nullopt;
  const api::SecurityRecords& records = security.records(api::SecurityKind::credential);
  const auto found = records.find(auth::credential_key(name));
  if (found == records.end()) return std::nullopt;
  return auth::parse_credential(name.mechanism, found->second);
}

bool has_user(const api::SecurityApi& security, std::string_view user) {
  return std::ranges::any_of(auth::kScramMechanisms, [&](auth::ScramMechanism mechanism) {
    return find_credential(security, {user, mechanism}).has_value();
  });
}

api::SecurityChange::Write write_of(const api::SecurityApi& security, std::string_view user,
                                    auth::Credential credential) {
  const auth::CredentialName name{user, credential.salting.mechanism};
  const std::optional<auth::Credential> present = find_credential(security, name);
  credential.serial =
      present ? present->serial : security.version(api::SecurityKind::credential) + 1;
  return {api::SecurityKind::credential, auth::credential_key(name),
          auth::credential_value(credential)};
}

}  // namespace weir::broker
