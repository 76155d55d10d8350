// A request to any broker, repeated after passing faults until the deadline.
//
// Tests: client_test.cc.
#pragma once

#include <algorithm>
#include <cstdint>

#include "client/cluster.h"
#include "client/kafka_error.h"

namespace weir::client {

/// `is_final` says whether an answer ends the attempts; the last one is returned in any case.
template <class Request>
rt::Task<Result<ResponseOf<Request>>> retried_call(Cluster& cluster, Request request,
                                                   CallOptions options,
                                                   bool (*is_final)(const ResponseOf<Request>&)) {
  const MonoTime deadline = options.deadline;
  for (int attempt = 0;; ++attempt) {
    options.deadline = std::min(deadline, cluster.loop().now() + kRequestTimeout);
    Result<ResponseOf<Request>> answer = co_await cluster.call(std::nullopt, request, options);
    if (answer ? is_final(*answer) : !is_retriable(answer.error())) co_return answer;
    if (!co_await cluster.pause(attempt, deadline)) co_return answer;
  }
}

/// Turns the fields `error_code` and `error_message` of an answer, or of one row, into a result.
template <class Row>
Result<void> outcome_in(const Row& row) {
  if (row.error_code == 0) return {};
  return std::unexpected(to_error(row.error_code, row.error_message));
}

/// Like `retried_call`. An error at the top of the answer counts as an error of the call.
template <class Request>
rt::Task<Result<ResponseOf<Request>>> ask(Cluster& cluster, Request request, MonoTime deadline) {
  using Response = ResponseOf<Request>;
  static constexpr auto kOutcome = [](const Response& answer) -> Result<void> {
    if constexpr (requires { answer.error_code; }) return outcome_in(answer);
    return {};
  };
  Result<Response> answer = co_await retried_call(
      cluster, std::move(request), {.deadline = deadline}, [](const Response& each) {
        const Result<void> outcome = kOutcome(each);
        return outcome || !is_retriable(outcome.error());
      });
  if (answer) WEIR_CO_TRY(kOutcome(*answer));
  co_return answer;
}

}  // namespace weir::client
