// Exchange: the tokens of one SASL mechanism, from the first to the verdict.
//
// It lives on the connection's lane, where it parses and verifies, and visits the engine's loop
// only for what SignIn shares. Tests: sign_in_test.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "auth/scram_server.h"
#include "broker/sign_in/sign_in.h"

namespace weir::broker {

class Exchange {
 public:
  /// The mechanism is one that the connection's listener offers. All three outlive the exchange.
  Exchange(Broker& broker, const ConnectionInfo& connection, const OfferedMechanism& mechanism)
      : engine_loop_(broker.loop()),
        sign_in_(*broker.sign_in()),
        connection_(connection),
        mechanism_(mechanism) {}

  struct Step {
    std::string answer;
    /// The identity is there once it is proved, and then the exchange is over.
    std::optional<Identity> identity;
  };
  /// `token` outlives the task. An error ends the exchange; sign_in.h says what errors mean.
  rt::Task<Result<Step>> step(std::string_view token);

  const OfferedMechanism& mechanism() const { return mechanism_; }
  /// The name is empty until the client has claimed one.
  const std::string& user() const { return user_; }
  /// Returns what the client may be told about a refusal.
  std::string explain(const Error& refusal) const;

 private:
  rt::Task<Result<Step>> plain(std::string_view token);
  rt::Task<Result<Step>> oauth_bearer(std::string_view token);
  rt::Task<Result<Step>> scram_first(std::string_view token);
  rt::Task<Result<Step>> scram_final(std::string_view token);

  rt::Loop& engine_loop_;
  SignIn& sign_in_;
  const ConnectionInfo& connection_;
  const OfferedMechanism& mechanism_;
  std::string user_;
  /// This is set once the outcome depends on the accounts.
  std::optional<SignIn::Attempt> attempt_;
  std::optional<auth::ScramServer> scram_;
  std::optional<Identity> claimed_;
};

}  // namespace weir::broker
