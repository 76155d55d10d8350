#include "gateway/records/append_plan.h"

#include "engine/limits.h"
#include "engine/segment/stamp.h"

namespace weir::gateway {
namespace {

/// A batch whose predecessor is still here asks again this much later.
constexpr Duration kBehindOtherWait = 50ms;

class Planner {
 public:
  Planner(Partition& partition, const AppendRules& rules)
      : partition_(partition), rules_(rules), end_(partition.fold.next_offset()) {
    flight_.condition = partition.fold.place.sequence;
    flight_.message.base = end_;
    // Retention removes whole messages, so a small stream gets small ones.
    const std::int64_t stream_bytes = partition.facts.max_bytes;
    room_ = rules.body_bytes_max();
    if (stream_bytes > 0) room_ = std::min(room_, static_cast<std::size_t>(stream_bytes) / 4);
  }

  Flight plan() && {
    take_copies();
    std::list<Waiting>& queue = partition_.queue;
    for (auto at = queue.begin(); at != queue.end() && !flight_.message.owes_more;) {
      const Choice choice = judge(*at);
      if (choice == Choice::append) {
        if (!fits(at->batch.item.batch)) break;
        at->base = end_;
        add(at->batch.item.batch);
        flight_.batches.push_back(std::move(*at));
      }
      at = choice == Choice::keep ? std::next(at) : queue.erase(at);
    }
    if (body_.empty()) return std::move(flight_);
    // The offsets go into a copy, because an earlier attempt may still be on its way with others.
    const Buffer body = Buffer::make(body_.size());
    auto out = body.data().begin();
    for (const SharedBytes& part : body_.parts()) out = std::ranges::copy(part.view(), out).out;
    engine::stamp_region(body.data(), flight_.message.base, rules_.epoch);
    flight_.message.body = body;
    flight_.message.end = end_;
    return std::move(flight_);
  }

 private:
  enum class Choice : std::uint8_t { append, keep, answered };

  bool fits(const SharedBytes& bytes) const {
    return body_.empty() || body_.size() + bytes.size() <= room_;
  }

  void add(const SharedBytes& batches) {
    body_.append(batches);
    visit_batches(batches.view(), [&](const record::BatchView& batch) {
      if (is_sequenced(batch)) {
        const auto [at, is_new] = planned_.try_emplace(batch.producer_id());
        if (is_new) at->second = partition_.fold.producers.runs_of(batch.producer_id());
        add_batch(at->second, batch, end_);
      }
      end_.value += std::int64_t{batch.last_offset_delta()} + 1;
      return true;
    });
  }

  void take_copies() {
    if (!partition_.owes()) return;
    for (const StreamMessage& copy : partition_.copies) {
      if (!fits(copy.body) || end_.value > kOffsetMax - (copy.end.value - copy.base.value)) break;
      add(copy.body);
      flight_.message.copy_of = copy.sequence;
      ++flight_.copies;
    }
    flight_.message.owes_more = flight_.copies < partition_.copies.size() ||
                                partition_.copies_through < partition_.fold.owed.back().last;
  }

  Choice answer(const Waiting& waiting, api::Refusal refusal, Offset base = Offset(-1)) const {
    api::ProduceOutcome outcome;
    outcome.refusal = refusal;
    outcome.base_offset = base;
    outcome.log_start = partition_.fold.first_offset();
    waiting.batch.finish(std::move(outcome));
    return Choice::answered;
  }

  Choice judge(Waiting& waiting) {
    const api::ProduceItem& item = waiting.batch.item;
    if (item.batch.size() > rules_.body_bytes_max()) {
      waiting.batch.fail(
          {ErrorCode::too_large,
           "the batch has " + std::to_string(item.batch.size()) + " bytes, and NATS takes " +
               std::to_string(rules_.body_bytes_max()) +
               "; send smaller batches, or raise the server's max_payload and the stream's "
               "max_msg_size"});
      return Choice::answered;
    }
    const auto batch = record::BatchView::front_of(item.batch.view());
    if (!batch) return answer(waiting, api::Refusal::malformed);
    if (batch->transactional()) return answer(waiting, api::Refusal::not_in_transaction);
    if (end_.value >= kOffsetMax - batch->last_offset_delta())
      return answer(waiting, api::Refusal::limit_reached);
    if (!is_sequenced(*batch)) return Choice::append;
    // What follows a batch of this very append is answered only when that has landed.
    if (const auto planned = planned_.find(batch->producer_id()); planned != planned_.end())
      return check_batch(planned->second, *batch).refusal == api::Refusal::none ? Choice::append
                                                                                : Choice::keep;
    const state::RunMemory runs = partition_.fold.producers.runs_of(batch->producer_id());
    const state::ItemOutcome checked = check_batch(runs, *batch);
    switch (checked.refusal) {
      case api::Refusal::none: return Choice::append;
      case api::Refusal::duplicate:
        return answer(waiting, api::Refusal::none, Offset(checked.value));
      case api::Refusal::duplicate_forgotten: return answer(waiting, api::Refusal::none);
      case api::Refusal::out_of_order_sequence:
      case api::Refusal::unknown_producer:
        return hold(waiting, checked.refusal, runs.empty() ? -1 : runs.next_sequence());
      default: return answer(waiting, checked.refusal);
    }
  }

  Choice hold(Waiting& waiting, api::Refusal refusal, std::int32_t expected) {
    const MonoTime deadline = waiting.batch.call->deadline;
    if (!waiting.held_since || waiting.expected != expected) {
      // Half of the time is left for the proof, so that the client hears the refusal.
      const Duration left = std::max(deadline - rules_.now, Duration(0));
      waiting.held_since = rules_.now;
      waiting.give_up = rules_.now + std::min(left / 2, engine::kAheadWaitMax);
      waiting.expected = expected;
    }
    if (partition_.proved_at < waiting.give_up) return Choice::keep;
    const record::BatchInfo& info = waiting.batch.item.info;
    if (std::ranges::any_of(partition_.queue, [&](const Waiting& other) {
          const record::BatchInfo& earlier = other.batch.item.info;
          return earlier.producer == info.producer && earlier.base_sequence < info.base_sequence;
        })) {
      waiting.give_up = rules_.now + kBehindOtherWait;
      return Choice::keep;
    }
    if (!partition_.stays(info.producer, expected, rules_.now)) {
      waiting.batch.fail(
          {ErrorCode::unavailable, "an earlier batch of the producer is not seen yet"});
      return Choice::answered;
    }
    const ProducerId forgotten =
        std::max(partition_.fold.producers.forgotten_id_max, partition_.resume_id_max);
    if (refusal == api::Refusal::unknown_producer && info.producer <= forgotten &&
        rules_.now < deadline)
      return Choice::append;
    return answer(waiting, refusal);
  }

  Partition& partition_;
  const AppendRules& rules_;
  Flight flight_;
  BytesChain body_;
  std::size_t room_ = 0;
  Offset end_;
  /// These are the runs of the producers in this append, as they will be if it lands.
  std::map<ProducerId, state::RunMemory> planned_;
};

}  // namespace

Flight plan_append(Partition& partition, const AppendRules& rules) {
  return Planner(partition, rules).plan();
}

}  // namespace weir::gateway
