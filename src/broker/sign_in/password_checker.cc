#include "broker/sign_in/password_checker.h"

#include "auth/fields.h"
#include "broker/sign_in/limits.h"
#include "broker/sign_in/random_bytes.h"

namespace weir::broker {
namespace {

PasswordChecker::Match first_match(const PasswordChecker::Question& question) {
  for (std::size_t i = 0; i < question.credentials.size(); ++i)
    if (auth::password_matches(question.credentials[i], question.password)) return i;
  return std::nullopt;
}

}  // namespace

PasswordChecker::PasswordChecker(const BrokerParts& parts, WorkTurns& turns)
    : loop_(parts.engine.loop()),
      workers_(parts.workers),
      turns_(turns),
      computed_(parts.metrics.counter("weir_password_hashes_total",
                                      "Password checks that no kept result could answer")),
      key_(random_bytes(parts.random, sizeof(crypto::Sha256))) {}

rt::Task<Result<PasswordChecker::Match>> PasswordChecker::check(Question question) {
  const crypto::Sha256 digest = digest_of(question);
  if (const Match* known = recall(digest)) co_return *known;
  if (!co_await turns_.take(question.address, question.deadline))
    co_return fail(ErrorCode::unavailable, "too many passwords are waiting to be checked");
  // The connections of one client often arrive together.
  if (const Match* known = recall(digest)) {
    turns_.give_back();
    co_return *known;
  }
  computed_.add();
  const Match match =
      co_await rt::run_blocking(loop_, workers_, [&question] { return first_match(question); });
  (match ? successes_ : failures_).keep(digest, match);
  if (match)
    turns_.give_back();
  else
    co_await turns_.give_back_after_failure();
  co_return match;
}

crypto::Sha256 PasswordChecker::digest_of(const Question& question) const {
  std::string text;
  for (const auth::Credential& credential : question.credentials)
    text += auth::join_fields({auth::credential_value(credential)});
  text += question.password.reveal();
  return crypto::hmac_sha256({.key = as_bytes(key_.reveal()), .message = as_bytes(text)});
}

const PasswordChecker::Match* PasswordChecker::recall(const crypto::Sha256& digest) const {
  for (const Results* results : {&successes_, &failures_})
    if (const auto found = results->by_digest.find(digest); found != results->by_digest.end())
      return &found->second;
  return nullptr;
}

void PasswordChecker::Results::keep(const crypto::Sha256& digest, Match match) {
  if (by_age.size() == kPasswordResultsMax) {
    by_digest.erase(by_age.front());
    by_age.pop_front();
  }
  by_digest.emplace(digest, match);
  by_age.push_back(digest);
}

}  // namespace weir::broker
