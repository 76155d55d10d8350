#include "objstore/retry_store.h"

#include <algorithm>
#include <type_traits>

#include "base/narrow.h"
#include "objstore/decorator_impl.h"

namespace weir::objstore {
namespace {

bool is_passing(Verb verb, const Error& error) {
  if (error.is(ErrorCode::unavailable)) return true;
  if (is_conditional(verb)) return false;
  return error.is(ErrorCode::timed_out) || error.is(ErrorCode::unknown_outcome) ||
         error.is(ErrorCode::closed);
}

/// Whether another attempt could do better.
template <class T>
bool may_improve(Verb verb, const Result<T>& result) {
  if (!result) return is_passing(verb, result.error());
  if constexpr (std::is_same_v<T, ObjectStore::RemoveFailures>)
    return std::ranges::any_of(*result, [&](auto& one) { return is_passing(verb, one.second); });
  return false;
}

/// Takes the failures that may pass out of `failures`, and gives their names.
std::vector<std::string> take_passing(ObjectStore::RemoveFailures& failures) {
  std::vector<std::string> names;
  std::erase_if(failures, [&](const auto& one) {
    bool passing = is_passing(Verb::remove, one.second);
    if (passing) names.push_back(one.first);
    return passing;
  });
  return names;
}

}  // namespace

Duration RetryStore::pause(int attempt) {
  Duration whole = std::min(kRetryPauseFirst * (1 << (attempt - 1)), kRetryPauseMax);
  return Duration(narrow<std::int64_t>(random_.below(narrow<std::uint64_t>(whole.count()) + 1)));
}

template <class T>
rt::Task<Result<T>> RetryStore::around(Request request) {
  const RetryLaw& law = is_conditional(request.verb) ? kRetryConditional : kRetryOthers;
  MonoTime deadline = loop_.now() + law.deadline;
  constexpr bool kDeletes = std::is_same_v<T, RemoveFailures>;
  RemoveFailures lasting;
  bool perhaps_applied = false;
  for (int attempt = 1;; ++attempt) {
    Result<T> result = co_await send<T>(inner(), request);
    if (result) budget_.earn();
    bool again = may_improve(request.verb, result) && attempt < law.attempts_max;
    if (!result && is_put(request.verb)) {
      if (perhaps_applied && certainly_not_applied(result.error()))
        result.error().code = ErrorCode::unknown_outcome;
      perhaps_applied = outcome_unclear(result.error());
    }
    if constexpr (kDeletes) {
      if (result) result->insert(result->end(), lasting.begin(), lasting.end());
    }
    if (!again) co_return result;
    MonoTime next = loop_.now() + pause(attempt);
    if (next >= deadline || !budget_.spend()) co_return result;
    if constexpr (kDeletes) {
      if (result) {
        lasting = std::move(*result);
        request.names = take_passing(lasting);
      }
    }
    co_await rt::sleep_until(loop_, next);
  }
}

template class Decorator<RetryStore>;

}  // namespace weir::objstore
