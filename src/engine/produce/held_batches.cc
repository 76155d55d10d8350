#include "engine/produce/held_batches.h"

#include <algorithm>
#include <functional>

#include "engine/limits.h"
#include "state/transactions/transaction_table.h"

namespace weir::engine {

namespace {

/// This is the default request time-out of clients.
constexpr Duration kLeadersSettleAfter = 30s;
constexpr Duration kAheadLongWaitMax = kLeadersSettleAfter / 2;

/// Where sequences wrap this errs, which only shortens a wait.
bool precedes(const QueuedBatch& first, const QueuedBatch& second) {
  return first.item.info.producer == second.item.info.producer &&
         first.item.info.base_sequence < second.item.info.base_sequence;
}

/// A batch of the first protocol was given the transaction that this broker then took for the open
/// one. While its client waits for the answer, it belongs to the one that is open now.
void look_again(const state::State& state, api::ProduceItem& item) {
  const state::TransactionalId* id = state.transactions().find(item.info.producer);
  if (id != nullptr && id->open) item.transaction = state::transaction_begun_at(id->began);
}

}  // namespace

HeldBatches::HeldBatches(rt::Loop& loop, Follower& follower, Batcher& batcher, Metrics& metrics)
    : loop_(loop),
      follower_(follower),
      batcher_(batcher),
      changed_(loop),
      scope_(loop),
      waited_(metrics.counter("weir_produce_ahead_total",
                              "Batches that waited for an earlier sequence")) {}

bool HeldBatches::try_release(QueuedBatch& batch) {
  if (!batch.item.info.idempotent()) {
    batcher_.add(std::move(batch));
    return true;
  }
  const record::BatchInfo& info = batch.item.info;
  state::ItemOutcome now = follower_.state().check_run(batch.item.at, batch.run(), info.records);
  switch (now.refusal) {
    case api::Refusal::none: offer_again(std::move(batch)); return true;
    case api::Refusal::duplicate:
    case api::Refusal::duplicate_forgotten: {
      api::ProduceOutcome done;
      done.base_offset = now.refusal == api::Refusal::duplicate ? Offset(now.value) : Offset(-1);
      batch.finish(std::move(done));
      return true;
    }
    case api::Refusal::out_of_order_sequence: return false;
    // The first batch of a new producer may still be on its way.
    case api::Refusal::unknown_producer:
      if (info.base_sequence > 0) return false;
      refuse_after_barrier(std::move(batch));
      return true;
    default: refuse_after_barrier(std::move(batch)); return true;
  }
}

void HeldBatches::examine(QueuedBatch batch, api::Refusal refusal) {
  if (refusal == api::Refusal::unknown_topic || refusal == api::Refusal::unknown_partition ||
      refusal == api::Refusal::malformed) {
    // The fold itself has said so: that is the newest state there is.
    batch.refuse(refusal);
    return;
  }
  batch.resumes = false;
  if (auto found = offered_.find(batch.item.at); found != offered_.end())
    std::erase_if(found->second, [&](const Offered& offered) {
      return offered.call == batch.call && offered.index == batch.index;
    });
  if (batch.is_given_up(loop_.now())) return batch.fail_as_given_up();
  if (refusal == api::Refusal::not_in_transaction) look_again(follower_.state(), batch.item);
  if (try_release(batch)) return;
  if (stopping_)
    batch.fail({ErrorCode::cancelled, "the broker is stopping"});
  else if (waiting_ >= kAheadBatchesMax)
    refuse_after_barrier(std::move(batch));
  else
    wait(std::move(batch));
}

void HeldBatches::wait(QueuedBatch batch) {
  waited_.add();
  ++waiting_;
  // A batch waits at most half of the time that is left, so that a refusal, which needs a barrier,
  // is said in time: a client that is told only of a time-out repeats the same batch.
  Duration left = std::max(batch.call->deadline - loop_.now(), Duration(0));
  const MonoTime now = loop_.now();
  const MonoTime latest = now + std::min(left / 2, kAheadLongWaitMax);
  watch_leaders();
  const MonoTime usual = std::min(latest, std::max(now + kAheadWaitMax, leaders_settled_));
  // A refusal would end the transaction of a batch that has one.
  const bool patient = batch.item.transaction != state::kNoTransaction || follows_offered(batch);
  const MonoTime give_up = patient ? latest : usual;
  // Batches wait in the order of their sequences, and none gives up before an earlier one.
  std::vector<Ahead>& waiting = ahead_[batch.item.at];
  auto follows = [&](const Ahead& other) { return precedes(batch, other.batch); };
  const auto place = std::ranges::find_if(waiting, follows);
  const MonoTime until = place == waiting.end() ? give_up : std::min(give_up, place->give_up);
  waiting.insert(place, {std::move(batch), until, latest});
  changed_.notify_all();
}

void HeldBatches::offer_again(QueuedBatch batch) {
  if (auto found = ahead_.find(batch.item.at); found != ahead_.end())
    for (Ahead& other : found->second)
      if (precedes(batch, other.batch)) other.give_up = other.latest;
  offered_[batch.item.at].push_back({batch.item.info.producer, batch.call, batch.index});
  batcher_.add(std::move(batch));
}

bool HeldBatches::follows_offered(const QueuedBatch& batch) const {
  const auto found = offered_.find(batch.item.at);
  return found != offered_.end() && std::ranges::any_of(found->second, [&](const Offered& offered) {
           return offered.producer == batch.item.info.producer && !offered.is_answered();
         });
}

void HeldBatches::forget_answered() {
  if (offered_.empty()) return;
  for (auto& item : offered_) std::erase_if(item.second, std::mem_fn(&Offered::is_answered));
  std::erase_if(offered_, [](const auto& item) { return item.second.empty(); });
}

void HeldBatches::watch_leaders() {
  const state::State& state = follower_.state();
  if (state.placement_epoch() == placement_epoch_) return;
  placement_epoch_ = state.placement_epoch();
  if (state.brokers().size() > 1) leaders_settled_ = loop_.now() + kLeadersSettleAfter;
}

void HeldBatches::release_ready(std::vector<Ahead>& waiting) {
  std::size_t before = waiting.size();
  std::erase_if(waiting, [this](Ahead& ahead) { return try_release(ahead.batch); });
  waiting_ -= before - waiting.size();
}

void HeldBatches::on_changed(const std::vector<api::PartitionRef>& changed) {
  watch_leaders();
  forget_answered();
  if (ahead_.empty()) return;
  for (const api::PartitionRef& at : changed) {
    auto found = ahead_.find(at);
    if (found == ahead_.end()) continue;
    release_ready(found->second);
    if (found->second.empty()) ahead_.erase(found);
  }
}

void HeldBatches::on_all_changed() {
  watch_leaders();
  forget_answered();
  for (auto& item : ahead_) release_ready(item.second);
  std::erase_if(ahead_, [](const auto& item) { return item.second.empty(); });
}

rt::Task<void> HeldBatches::run() {
  while (!stopping_) {
    if (ahead_.empty()) {
      co_await changed_.wait();  // Notified by `examine` and `stop`.
      continue;
    }
    MonoTime now = loop_.now();
    for (auto& [at, waiting] : ahead_) {
      for (Ahead& ahead : waiting) {
        if (ahead.give_up > now) continue;
        // Nothing is skipped for a client that has gone, and may be repeating the predecessor.
        ahead.batch.resumes =
            now < ahead.batch.call->deadline && follower_.state().level() >= state::kLevel2;
        refuse_after_barrier(std::move(ahead.batch));
      }
      std::size_t before = waiting.size();
      std::erase_if(waiting, [now](const Ahead& ahead) { return ahead.give_up <= now; });
      waiting_ -= before - waiting.size();
    }
    std::erase_if(ahead_, [](const auto& item) { return item.second.empty(); });
    co_await changed_.wait_until(now + 50ms);
  }
  for (auto& item : ahead_)
    for (Ahead& ahead : item.second)
      ahead.batch.fail({ErrorCode::cancelled, "the broker is stopping"});
  ahead_.clear();
  co_await scope_.join();
}

void HeldBatches::refuse_after_barrier(QueuedBatch batch) {
  scope_.spawn(refuse(std::move(batch)));
}

rt::Task<void> HeldBatches::refuse(QueuedBatch batch) {
  auto proved = co_await follower_.barrier(std::max(batch.call->deadline, loop_.now() + 1s));
  if (!proved) {
    batch.fail(proved.error());
    co_return;
  }
  const record::BatchInfo& info = batch.item.info;
  std::optional<api::PartitionInfo> at = follower_.state().partition(batch.item.at);
  if (!at) {
    batch.refuse(api::Refusal::unknown_partition);
    co_return;
  }
  state::ItemOutcome now = follower_.state().check_run(batch.item.at, batch.run(), info.records);
  if (now.refusal == api::Refusal::none) {
    offer_again(std::move(batch));
    co_return;
  }
  const bool early = now.refusal == api::Refusal::out_of_order_sequence ||
                     now.refusal == api::Refusal::unknown_producer;
  if (early && follows_offered(batch)) {
    batch.fail({ErrorCode::unavailable, "an earlier batch of the producer is not committed yet"});
    co_return;
  }
  api::ProduceOutcome outcome;
  outcome.log_start = at->start;
  if (now.refusal == api::Refusal::duplicate) {
    outcome.base_offset = Offset(now.value);
  } else if (now.refusal != api::Refusal::duplicate_forgotten) {
    outcome.refusal = now.refusal;
  }
  batch.finish(std::move(outcome));
}

void HeldBatches::stop() {
  stopping_ = true;
  changed_.notify_all();
}

}  // namespace weir::engine
