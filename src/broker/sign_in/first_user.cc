#include "broker/sign_in/first_user.h"

#include <utility>
#include <vector>

#include "broker/limits.h"
#include "broker/refusal_text.h"

namespace weir::broker {
namespace {

using api::SecurityKind;

api::SecurityChange change_for(const api::SecurityApi& security, std::string_view user,
                               const std::vector<auth::Credential>& credentials) {
  const std::uint64_t version = security.version(SecurityKind::credential);
  api::SecurityChange change{.guards = {{SecurityKind::credential, version}}};
  change.writes.reserve(credentials.size() + 1);
  for (const auth::Credential& credential : credentials)
    change.writes.push_back(write_of(security, user, credential));
  if (version == 0) change.writes.push_back({SecurityKind::rights, principal_of(user), ""});
  return change;
}

Error error_of(const api::Outcome& outcome) {
  if (outcome.failure) return *outcome.failure;
  if (outcome.refusal != api::Refusal::unsupported_level)
    return {ErrorCode::unavailable, refusal_text(outcome.refusal)};
  return {ErrorCode::unsupported, std::string(kUsersNeedLevel)};
}

}  // namespace

Result<void> check_new_user(const NewUser& user) {
  WEIR_TRY(auth::check_user_name(user.name));
  return auth::check_new_password(user.password);
}

rt::Task<Result<UserCreation>> create_user(CreationParts parts, NewUser user, MonoTime deadline) {
  WEIR_CO_TRY(check_new_user(user));
  api::SecurityApi& security = parts.engine.security();
  const std::vector<auth::Credential> credentials = co_await new_credentials(parts, user.password);
  api::Outcome outcome{.refusal = api::Refusal::guard_mismatch};
  for (int tries = 0; tries < kGuardTriesMax && outcome.refusal == api::Refusal::guard_mismatch;
       ++tries) {
    WEIR_CO_TRY(co_await parts.engine.barrier(deadline));
    const bool is_first = security.version(SecurityKind::credential) == 0;
    if (user.only_as_first && !is_first) co_return UserCreation::skipped;
    const bool exists = has_user(security, user.name);
    outcome = co_await security.change(change_for(security, user.name, credentials), deadline);
    if (!outcome.ok()) continue;
    if (is_first) co_return UserCreation::first_user;
    co_return exists ? UserCreation::new_password : UserCreation::further_user;
  }
  co_return std::unexpected(error_of(outcome));
}

}  // namespace weir::broker
