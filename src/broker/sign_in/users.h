// Users as records of the cluster's state: a user exists while it has a credential.
//
// All functions are called on the engine's loop. Tests: ../handlers/users_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/engine.h"
#include "api/security.h"
#include "auth/credential.h"
#include "rt/random.h"
#include "rt/workers.h"

namespace weir::broker {

inline constexpr std::string_view kUserPrefix = "User:";
inline std::string principal_of(std::string_view user) {
  return std::string(kUserPrefix).append(user);
}

/// Any name may be asked for. A record that does not parse counts as absent.
std::optional<auth::Credential> find_credential(const api::SecurityApi& security,
                                                auth::CredentialName name);
bool has_user(const api::SecurityApi& security, std::string_view user);

/// Makes the write that stores a credential, with the serial that it should have. The user's name
/// must be valid.
api::SecurityChange::Write write_of(const api::SecurityApi& security, std::string_view user,
                                    auth::Credential credential);

struct CreationParts {
  api::Engine& engine;
  rt::Workers& workers;
  rt::Random& random;
};
/// Makes a credential for each mechanism, on the workers. The password must be valid.
rt::Task<std::vector<auth::Credential>> new_credentials(CreationParts parts, Secret password);

}  // namespace weir::broker
