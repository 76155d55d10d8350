#include "broker/sign_in/users.h"

#include <algorithm>

#include "broker/sign_in/random_bytes.h"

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

rt::Task<std::vector<auth::Credential>> new_credentials(CreationParts parts, Secret password) {
  std::vector<auth::Credential> credentials;
  credentials.reserve(auth::kScramMechanisms.size());
  for (const auth::ScramMechanism mechanism : auth::kScramMechanisms) {
    const auth::Salting salting{mechanism, random_bytes(parts.random, auth::kSaltBytes)};
    const auto hash = [&] { return auth::credential_of_password(salting, password).value(); };
    credentials.push_back(co_await rt::run_blocking(parts.engine.loop(), parts.workers, hash));
  }
  co_return credentials;
}

}  // namespace weir::broker
