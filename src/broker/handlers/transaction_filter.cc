#include "broker/handlers/transaction_filter.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/handlers/repeated.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/limits.h"

namespace weir::broker::handlers {
namespace {

/// Only the first four occur here.
constexpr std::array<std::string_view, 8> kKafkaStates = {
    "Empty",         "Ongoing",      "CompleteCommit",    "CompleteAbort",
    "PrepareCommit", "PrepareAbort", "PrepareEpochFence", "Dead"};
constexpr int kComparedPrefixBytes = 256;

}  // namespace

TransactionFilter::TransactionFilter(wire::ListTransactionsRequest request, WallMillis now)
    : producers_(std::move(request.producer_id_filters)),
      duration_ms_(request.duration_filter),
      now_(now) {
  std::ranges::sort(producers_);
  merge_repeated(request.state_filters, [](const std::string& word) { return word; });
  for (std::string& word : request.state_filters) {
    if (!states_) states_.emplace();
    if (const auto* known = std::ranges::find(kKafkaStates, word); known != kKafkaStates.end())
      states_->insert(*known);
    else
      unknown_states_.push_back(std::move(word));
  }
  if (request.transactional_id_pattern && !request.transactional_id_pattern->empty())
    compile(*request.transactional_id_pattern);
}

TransactionFilter::~TransactionFilter() = default;

void TransactionFilter::compile(const std::string& pattern) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kIdPatternMemoryBytesMax);
  if (pattern.size() <= kIdPatternBytesMax) pattern_ = std::make_unique<re2::RE2>(pattern, options);
  bad_pattern_ = !pattern_ || !pattern_->ok();
  if (bad_pattern_ ||
      !pattern_->PossibleMatchRange(&lowest_match_, &highest_match_, kComparedPrefixBytes))
    highest_match_.clear();
}

bool TransactionFilter::wants_only_open() const {
  return states_ && states_->size() == 1 &&
         states_->contains(state_name(api::TransactionState::open));
}

bool TransactionFilter::may_pass(const api::TransactionSummary& transaction) const {
  if (states_ && !states_->contains(state_name(transaction.state))) return false;
  if (!producers_.empty() && !std::ranges::binary_search(producers_, transaction.pair.id.value))
    return false;
  if (duration_ms_ >= 0 && now_.value - transaction.began_ms <= duration_ms_) return false;
  return highest_match_.empty() ||
         (lowest_match_ <= transaction.id && transaction.id <= highest_match_);
}

bool TransactionFilter::matches(const std::string& id) const {
  return re2::RE2::FullMatch(id, *pattern_);
}

}  // namespace weir::broker::handlers
