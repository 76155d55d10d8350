// Users that are created by whoever holds the store, not by a client that has signed in.
//
// The first user that a cluster ever has becomes a super user in the same change, so there is no
// moment with a user but no administrator. It runs on the engine's loop. Tests: first_user_test.cc.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"
#include "broker/sign_in/users.h"

namespace weir::broker {

struct NewUser {
  std::string name;
  Secret password;
  /// Nothing is done in a cluster that has ever had a user.
  bool only_as_first = false;
};

inline constexpr std::string_view kUsersNeedLevel =
    "users need feature level 2; upgrade all brokers, then run `weir feature raise 2` through a "
    "listener without SASL";

enum class UserCreation : std::uint8_t { skipped, first_user, further_user, new_password };

/// Errors: invalid_argument.
Result<void> check_new_user(const NewUser& user);

/// Gives the user a credential for each SCRAM mechanism. Errors: invalid_argument, unsupported
/// (below feature level 2), and those of the store.
rt::Task<Result<UserCreation>> create_user(CreationParts parts, NewUser user, MonoTime deadline);

}  // namespace weir::broker
