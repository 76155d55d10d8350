#include "broker/sign_in/bearer_checker.h"

#include <utility>

#include "broker/sign_in/limits.h"

namespace weir::broker {

rt::Task<Result<auth::Bearer>> BearerChecker::check(std::string_view token, std::string address) {
  const std::shared_ptr<const auth::KeySet> known = issuer_.keys();
  Result<auth::Bearer> bearer = co_await check_with(*known, token, address);
  if (bearer || !bearer.error().is(ErrorCode::not_found)) co_return bearer;
  if (!co_await issuer_.refresh(loop_.now() + kSignInWaitMax))
    co_return fail(ErrorCode::unavailable,
                   "no known key fits the token, and the issuer's keys cannot be fetched");
  if (const std::shared_ptr<const auth::KeySet> fresh = issuer_.keys(); fresh != known)
    bearer = co_await check_with(*fresh, token, std::move(address));
  if (bearer || !bearer.error().is(ErrorCode::not_found)) co_return bearer;
  co_return fail(ErrorCode::invalid_argument, bearer.error().message);
}

rt::Task<Result<auth::Bearer>> BearerChecker::check_with(const auth::KeySet& keys,
                                                         std::string_view token,
                                                         std::string address) {
  if (!co_await turns_.take(std::move(address), loop_.now() + kSignInWaitMax))
    co_return fail(ErrorCode::unavailable, "too many tokens are waiting to be checked");
  const WallMillis now = loop_.wall_now();
  Result<auth::Bearer> bearer = co_await rt::run_blocking(
      loop_, workers_, [&] { return auth::check_jwt(token, keys, rules_, now); });
  if (bearer)
    turns_.give_back();
  else
    co_await turns_.give_back_after_failure();
  co_return bearer;
}

}  // namespace weir::broker
