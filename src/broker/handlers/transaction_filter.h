// TransactionFilter: which transactional ids a ListTransactions asks for.
//
// A regular expression may take long over many ids, so there are two steps. `may_pass` is cheap and
// runs on the engine's loop; of the expression it knows only how a match must begin. `matches` runs
// on a worker. Tests: transaction_admin_test.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/transaction_values.h"
#include "base/time.h"
#include "wire/list_transactions.h"

namespace re2 {
class RE2;
}

namespace weir::broker::handlers {

class TransactionFilter {
 public:
  TransactionFilter(wire::ListTransactionsRequest request, WallMillis now);
  ~TransactionFilter();

  /// Lists the words of the request that name none of Kafka's states, each once.
  const std::vector<std::string>& unknown_states() const { return unknown_states_; }
  bool wants_only_open() const;
  bool has_pattern() const { return pattern_ != nullptr; }
  bool has_bad_pattern() const { return bad_pattern_; }

  bool may_pass(const api::TransactionSummary& transaction) const;
  /// Requires a pattern, which the whole id must match.
  bool matches(const std::string& id) const;

 private:
  void compile(const std::string& pattern);

  /// Without a set, all states pass.
  std::optional<std::set<std::string_view>> states_;
  std::vector<std::string> unknown_states_;
  /// The ids are sorted. If there are none, all producers pass.
  std::vector<std::int64_t> producers_;
  std::int64_t duration_ms_;
  WallMillis now_;
  std::unique_ptr<re2::RE2> pattern_;
  bool bad_pattern_ = false;
  /// All matches lie between these two, inclusively, unless the second is empty.
  std::string lowest_match_;
  std::string highest_match_;
};

}  // namespace weir::broker::handlers
