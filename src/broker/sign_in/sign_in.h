// SignIn: what the sign-ins of all connections share.
//
// `app` owns it, and it outlives the server. It lives on the engine's loop, and its functions are
// called there unless they say otherwise. Its order of life: start, stop, join.
//
// A check has one of three ends: an identity, a refusal (invalid_argument), or no decision (any
// other error), because the store or the workers did not answer. Clients give up on a refusal, so
// it is never said from a stale state. The messages of these errors are for operators alone: they
// may say that a user does not exist.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/plain.h"
#include "broker/broker.h"
#include "broker/sign_in/accounts.h"
#include "broker/sign_in/bearer_checker.h"
#include "broker/sign_in/options.h"
#include "broker/sign_in/paced_barrier.h"
#include "broker/sign_in/password_checker.h"
#include "broker/sign_in/work_turns.h"
#include "rt/scope.h"

namespace weir::broker {

class SignIn {
 public:
  /// All that `parts` and `key_sources` refer to outlives this object.
  SignIn(const BrokerParts& parts, SignInOptions options, KeySources key_sources);

  void start();
  void stop();
  /// Ends soon after `stop`, or else when the engine and the HTTP client stop.
  rt::Task<void> join() { return tasks_.join(); }

  /// Returns null for a listener without SASL. Any thread may call these two.
  const SaslListener* listener(std::string_view name) const;
  void count_success() { successes_.add(); }

  /// Names the listeners on which nobody can sign in, because no user has a fitting credential.
  std::vector<std::string> listeners_without_way_in() const;

  /// Checks a password for the admin pages. Those are needed most while the store is away, so then
  /// it decides by the users that the broker last saw. Clients of one `address` wait in one line.
  /// Errors: unavailable, if too many checks are waiting.
  rt::Task<Result<bool>> check_password(std::string user, Secret password,
                                        std::string address = {});

  /// One sign-in, from the moment at which it first looks at the state.
  struct Attempt {
    MonoTime began;
    std::uint64_t accounts_version = 0;
  };
  /// Brings the state up to date. The account is looked up before the caller suspends again.
  rt::Task<Result<Attempt>> begin_attempt();
  Accounts& accounts() { return accounts_; }
  std::string new_nonce();
  rt::Task<Result<Identity>> check_login(auth::Login login, std::string address);
  /// The listener must offer OAUTHBEARER.
  BearerChecker& bearers(const std::string& listener) { return bearers_.at(listener); }
  /// Returns `refusal` if the attempt has seen the current accounts, and otherwise no decision.
  rt::Task<Error> confirm(Error refusal, Attempt attempt);

  const std::optional<TokenOptions>& token_options() const { return options_.tokens; }
  struct TokenSecrets {
    std::string id;
    Secret hmac;
    /// They are in the order of kScramMechanisms.
    std::vector<auth::Credential> credentials;
  };
  /// Tokens must be enabled. Errors: unavailable, if too many wait for the workers.
  rt::Task<Result<TokenSecrets>> new_token(std::string address);

 private:
  rt::Task<bool> pause(Duration time);
  rt::Task<void> watch_grants();
  rt::Task<void> provide_decoy_key();
  rt::Task<void> remove_expired_tokens();

  api::Engine& engine_;
  rt::Workers& workers_;
  rt::Random& random_;
  const SignInOptions options_;
  Counter& successes_;
  Accounts accounts_;
  PacedBarrier barrier_;
  WorkTurns turns_;
  PasswordChecker passwords_;
  std::map<std::string, BearerChecker> bearers_;
  bool stopping_ = false;
  rt::Event stopped_;
  rt::Scope tasks_;
};

}  // namespace weir::broker
