// PasswordChecker: compares a password with credentials, on the workers, and keeps the results.
//
// A result is filed under a keyed digest of the password and the credentials, so it is never out of
// date and holds no password. Successes and failures are kept apart, so that a flood of guesses
// cannot push real users out. It is used on the engine's loop. Tests: sign_in_test.cc.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "auth/credential.h"
#include "broker/broker.h"
#include "broker/sign_in/work_turns.h"

namespace weir::broker {

class PasswordChecker {
 public:
  PasswordChecker(const BrokerParts& parts, WorkTurns& turns);

  struct Question {
    std::vector<auth::Credential> credentials;
    Secret password;
    std::string address;
    MonoTime deadline;
  };
  /// A match is the index of the first credential that the password fits.
  using Match = std::optional<std::size_t>;
  /// Errors: unavailable, if too many checks are waiting.
  rt::Task<Result<Match>> check(Question question);

 private:
  /// When it is full, the oldest result is forgotten.
  struct Results {
    std::map<crypto::Sha256, Match> by_digest;
    std::deque<crypto::Sha256> by_age;

    void keep(const crypto::Sha256& digest, Match match);
  };
  crypto::Sha256 digest_of(const Question& question) const;
  const Match* recall(const crypto::Sha256& digest) const;

  rt::Loop& loop_;
  rt::Workers& workers_;
  WorkTurns& turns_;
  Counter& computed_;
  Secret key_;
  Results successes_;
  Results failures_;
};

}  // namespace weir::broker
