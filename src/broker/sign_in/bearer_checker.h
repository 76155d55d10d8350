// BearerChecker: checks the OAuth tokens of one listener, on the workers, with its issuer's keys.
//
// It is used on the engine's loop. Tests: oauth_test.cc.
#pragma once

#include <string>
#include <string_view>

#include "auth/jwt.h"
#include "broker/sign_in/issuer_keys.h"
#include "broker/sign_in/work_turns.h"

namespace weir::broker {

class BearerChecker {
 public:
  /// All that the arguments refer to outlives this object.
  BearerChecker(const BrokerParts& parts, KeySources sources, const OAuthOptions& options,
                WorkTurns& turns)
      : loop_(parts.engine.loop()),
        workers_(parts.workers),
        rules_(options.rules),
        turns_(turns),
        issuer_(parts, sources, options) {}

  IssuerKeys& issuer() { return issuer_; }
  /// `token` outlives the task. sign_in.h says what errors mean.
  rt::Task<Result<auth::Bearer>> check(std::string_view token, std::string address);

 private:
  rt::Task<Result<auth::Bearer>> check_with(const auth::KeySet& keys, std::string_view token,
                                            std::string address);

  rt::Loop& loop_;
  rt::Workers& workers_;
  const auth::JwtRules& rules_;
  WorkTurns& turns_;
  IssuerKeys issuer_;
};

}  // namespace weir::broker
