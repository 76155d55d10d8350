// Delegation tokens as records of the cluster's state.
//
// All functions are called on the engine's loop. Tokens borrow from the state, so they are valid
// only until the caller suspends. Tests: ../handlers/delegation_tokens_test.cc.
#pragma once

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "api/security.h"
#include "auth/delegation_token.h"

namespace weir::broker {

using TokenFilter = std::function<bool(const auth::DelegationToken&)>;

/// A record that does not parse counts as absent. An expired token is there until it is removed.
std::optional<auth::DelegationToken> find_token(const api::SecurityApi& security,
                                                std::string_view id);
std::vector<auth::DelegationToken> find_tokens(const api::SecurityApi& security,
                                               const TokenFilter& filter);

/// Returns a change without writes that is refused if any token changes before it.
api::SecurityChange change_of_tokens(const api::SecurityApi& security);
/// Returns such a change that removes the tokens that fit.
api::SecurityChange removal_of_tokens(const api::SecurityApi& security, const TokenFilter& filter);

}  // namespace weir::broker
