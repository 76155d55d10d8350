#include "engine/cluster/producer_id_block.h"

#include <string>

#include "engine/limits.h"
#include "state/commands/allocate_producer_ids.h"

namespace weir::engine {

rt::Task<Result<ProducerId>> ProducerIdBlock::take(MonoTime deadline) {
  while (next_ >= end_) {
    if (stopping_) co_return fail(ErrorCode::cancelled, "the broker is stopping");
    if (allocating_) {
      if (!co_await allocated_.wait_until(deadline))
        co_return fail(ErrorCode::timed_out, "no producer ids were allocated in time");
      continue;
    }
    allocating_ = true;
    state::command::AllocateProducerIds command;
    command.count = kProducerIdBlock;
    auto outcome = co_await proposer_.propose(make_proposal(command), deadline);
    allocating_ = false;
    allocated_.notify_all();
    if (!outcome) co_return std::unexpected(outcome.error());
    if (outcome->refusal != api::Refusal::none || outcome->items.empty())
      co_return fail(ErrorCode::unavailable, "the cluster gave out no producer ids: " +
                                                 std::string(to_string(outcome->refusal)));
    next_ = ProducerId(outcome->items.front().value);
    end_ = ProducerId(next_.value + kProducerIdBlock);
  }
  ProducerId id = next_;
  next_ = id.next();
  co_return id;
}

void ProducerIdBlock::stop() {
  stopping_ = true;
  allocated_.notify_all();
}

}  // namespace weir::engine
