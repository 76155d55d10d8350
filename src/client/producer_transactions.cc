// The part of Producer that ends transactions.
#include "client/producer.h"
#include "client/producer_state.h"

namespace weir::client {

rt::Task<Result<void>> Producer::commit_transaction() {
  ENSURE(transactor_.has_value());
  (void)co_await flush();
  if (lost_batch_) co_return std::unexpected(*lost_batch_);
  is_ending_ = true;
  WEIR_CO_TRY(
      co_await transactor_->end(TransactionEnd::commit, loop_.now() + options_.delivery_timeout));
  begin_next_transaction();
  co_return Result<void>();
}

rt::Task<Result<void>> Producer::abort_transaction() {
  ENSURE(transactor_.has_value());
  (void)co_await flush();
  is_ending_ = true;
  const MonoTime deadline = loop_.now() + options_.delivery_timeout;
  // A lost batch leaves a gap in the sequences, and may still arrive. Only a new epoch mends both.
  if (lost_batch_ && transactor_->protocol() == TransactionProtocol::first)
    WEIR_CO_TRY(co_await transactor_->init(deadline));
  else
    WEIR_CO_TRY(co_await transactor_->end(TransactionEnd::abort, deadline));
  begin_next_transaction();
  co_return Result<void>();
}

void Producer::begin_next_transaction() {
  is_ending_ = false;
  lost_batch_.reset();
  if (pair_ == transactor_->pair()) return;
  pair_ = transactor_->pair();
  for (auto& [key, partition] : partitions_) {
    partition->next_sequence = 0;
    partition->has_delivered = false;
    partition->ended.reset();
  }
}

}  // namespace weir::client
