#include "broker/sign_in/accounts.h"

#include <utility>

#include "broker/sign_in/tokens.h"
#include "broker/sign_in/users.h"

namespace weir::broker {

using api::SecurityKind;

Account Accounts::of_user(auth::CredentialName name) {
  // The decoy is made in any case, so that known and unknown names take the same time.
  auth::Credential decoy = decoys().make(name);
  std::optional<auth::Credential> real = find_credential(security_, name);
  if (!real) return {.credential = std::move(decoy)};
  Identity identity{
      .principal = principal_of(name.user),
      .proof = IdentityProof::password,
      .grant = grant_on({SecurityKind::credential, auth::credential_key(name), real->serial})};
  return {.credential = std::move(*real), .identity = std::move(identity)};
}

Account Accounts::of_token(auth::CredentialName name, WallMillis now) {
  const std::optional<auth::DelegationToken> token = find_token(security_, name.user);
  std::optional<auth::Credential> real;
  if (token && token->expires_ms > now.value && !keys_.token_key.empty() &&
      token->hmac_digest == auth::hmac_digest(auth::token_hmac(keys_.token_key, token->id)))
    real = token->credential(name.mechanism);
  // No user has this name. The decoy of the name itself would show whether its user is real.
  if (!real) return {.credential = decoys().make({'\0' + std::string(name.user), name.mechanism})};
  return {.credential = std::move(*real),
          .identity = Identity{.principal = std::string(token->owner),
                               .proof = IdentityProof::delegation_token,
                               .grant = grant_on({SecurityKind::token, std::string(token->id), 0}),
                               .expires = WallMillis(token->expires_ms)}};
}

std::uint64_t Accounts::version() const {
  return security_.version(SecurityKind::credential) + security_.version(SecurityKind::token);
}

void Accounts::withdraw_lost_grants() {
  if (std::exchange(grants_version_, version()) == version()) return;
  std::erase_if(grants_, [this](const auto& entry) {
    const auto& [ground, grant] = entry;
    if (!stands(ground)) grant->withdrawn = true;
    return grant->withdrawn.load();
  });
}

std::shared_ptr<const Grant> Accounts::grant_on(Ground ground) {
  std::shared_ptr<Grant>& grant = grants_[std::move(ground)];
  if (!grant) grant = std::make_shared<Grant>();
  return grant;
}

bool Accounts::stands(const Ground& ground) const {
  const auto& [kind, key, serial] = ground;
  if (kind == SecurityKind::token) return find_token(security_, key).has_value();
  const std::optional<auth::Credential> credential =
      find_credential(security_, *auth::parse_credential_key(key));
  return credential && credential->serial == serial;
}

const auth::Decoys& Accounts::decoys() {
  const std::uint64_t current =
      security_.version(SecurityKind::credential) + security_.version(SecurityKind::secret);
  if (std::exchange(decoys_version_, current) == current) return decoys_;
  const api::SecurityRecords& secrets = security_.records(SecurityKind::secret);
  const auto shared = secrets.find(auth::kDecoyKeyName);
  decoys_ = auth::Decoys(shared == secrets.end() ? keys_.own_decoy_key : Secret(shared->second));
  for (const auto& [key, value] : security_.records(SecurityKind::credential))
    if (const std::optional<auth::CredentialName> name = auth::parse_credential_key(key))
      if (const auto credential = auth::parse_credential(name->mechanism, value))
        decoys_.imitate(credential->salting);
  return decoys_;
}

}  // namespace weir::broker
