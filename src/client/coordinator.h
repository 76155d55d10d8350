// Coordinator: the broker that answers for one group or one transactional id, found and asked.
//
// It is looked up once, and again when it turns out wrong or its connection breaks. A call that may
// succeed elsewhere or later is made again until its deadline. Lives on the cluster's loop.
//
// Tests: group_test.cc, transactions_test.cc.
#pragma once

#include <optional>
#include <string>

#include "client/cluster.h"
#include "client/kafka_error.h"

namespace weir::client {

class Coordinator {
 public:
  /// The numbers are those of FindCoordinator.
  enum class Kind : std::int8_t { group = 0, transaction = 1 };

  Coordinator(Cluster& cluster, Kind kind, std::string key)
      : cluster_(cluster), kind_(kind), key_(std::move(key)) {}

  const std::string& key() const { return key_; }
  Cluster& cluster() { return cluster_; }

  struct Limits {
    MonoTime deadline;
    /// How long one attempt may take.
    Duration attempt = kRequestTimeout;
    std::int16_t version_max = INT16_MAX;
  };
  /// `code_of` finds the code by which the coordinator refuses a request as a whole. Errors: those
  /// of a call; a code that does not pass is left to the caller.
  template <class Request, class CodeOf>
  rt::Task<Result<ResponseOf<Request>>> call(Request request, Limits limits, CodeOf code_of) {
    for (int attempt = 0;; ++attempt) {
      Result<NodeId> node = co_await coordinator(limits.deadline);
      if (!node) co_return std::unexpected(node.error());
      Result<ResponseOf<Request>> answer = co_await cluster_.call(
          *node, request,
          {.deadline = std::min(limits.deadline, cluster_.loop().now() + limits.attempt),
           .version_max = limits.version_max});
      const std::int16_t code = answer ? code_of(*answer) : std::int16_t{0};
      const bool again = answer ? is_passing(code) : is_retriable(answer.error());
      if (!again) co_return answer;
      const bool busy = is(code, KafkaError::concurrent_transactions);
      if (!busy) coordinator_.reset();
      if (co_await cluster_.pause(attempt, limits.deadline, busy ? kBusyPauseMin : kRetryPauseMin))
        continue;
      if (!answer) co_return answer;
      co_return std::unexpected(to_error(code));
    }
  }

 private:
  rt::Task<Result<NodeId>> coordinator(MonoTime deadline);
  rt::Task<Result<NodeId>> find_coordinator(MonoTime deadline, bool& passing);
  /// Whether the code says that the coordinator is loading, busy, absent or elsewhere, so that a
  /// retry helps.
  static bool is_passing(std::int16_t code);

  Cluster& cluster_;
  Kind kind_;
  std::string key_;
  std::optional<NodeId> coordinator_;
};

}  // namespace weir::client
