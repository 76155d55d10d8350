#include "tests/sim/transactions/producer.h"

#include <algorithm>
#include <array>
#include <deque>

#include "base/narrow.h"
#include "rt/scope.h"
#include "tests/sim/limits.h"
#include "tests/sim/transactions/requests.h"

namespace weir::sim {

using api::Refusal;
using api::TransactionProtocol;
using api::TransactionState;

TransactionalProducer::TransactionalProducer(Scene& scene, Lineage& lineage,
                                             ProducerOptions options)
    : scene_(scene),
      lineage_(lineage),
      instance_(++lineage.started),
      options_(std::move(options)),
      connections_(scene, options_.closing, options_.request_time_out),
      protocol_(options_.speaks == Speaks::second ? TransactionProtocol::second
                                                  : TransactionProtocol::first) {}

void TransactionalProducer::report(Violation kind, const std::string& text) {
  scene_.report(kind, "instance " + std::to_string(instance_) + " of " + lineage_.id + ", epoch " +
                          std::to_string(pair_.epoch.value) +
                          (protocol_ == TransactionProtocol::first ? ", first" : ", second") +
                          " protocol, transaction " + std::to_string(transaction_) + ": " + text);
}

void TransactionalProducer::refused(const char* what, Refusal refusal) {
  if (std::exchange(trouble_, Trouble::refused) == Trouble::refused) return;
  const bool fits = refusal == Refusal::invalid_producer_epoch ||
                    refusal == Refusal::not_in_transaction ||
                    refusal == Refusal::invalid_transaction_state;
  const Duration measured_max = (scene_.node.loop().now() - began_) / kAlways * kClockRatePpmMax;
  if (fits && may_be_fenced()) return;
  if (fits && std::ranges::count(scene_.aborted_by_operator, pair_) > 0)
    return scene_.tally.add(Reached::operator_aborts);
  if (fits && measured_max >= options_.transaction_time_out)
    return scene_.tally.add(Reached::time_outs);
  report(Violation::wrong_refusal, what + (" was refused with " + std::string(to_string(refusal))));
}

void TransactionalProducer::fenced(const char* what, Refusal refusal) {
  alive_ = false;
  if (refusal == Refusal::invalid_producer_epoch && may_be_fenced())
    return scene_.tally.add(Reached::fencings);
  report(Violation::wrong_refusal, what + (" was refused with " + std::string(to_string(refusal))));
}

void TransactionalProducer::take_pair(api::ProducerPair pair) {
  if (pair == pair_) return;
  pair_ = pair;
  sequences_.clear();
  lingering_before_ = connections_.lingering();
}

rt::Task<Reply> TransactionalProducer::insist(Question question) {
  const bool was_superseded = is_superseded();
  Reply reply = co_await connections_.ask(question);
  while (reply.failure) reply = co_await connections_.ask(question);
  if (reply.ok() && was_superseded) report(Violation::zombie_served, "a request succeeded");
  co_return reply;
}

rt::Task<void> TransactionalProducer::start() {
  const Reply reply = co_await insist(init_request(claim(), options_.transaction_time_out));
  lineage_.haunted = lineage_.haunted || connections_.lingering() > 0;
  if (!reply.ok()) co_return fenced("the start", reply.refusal);
  lineage_.established = instance_;
  take_pair(reply.pair);
}

rt::Task<void> TransactionalProducer::between_steps() {
  if (!alive_) co_return;
  if (scene_.mishap(120)) {
    alive_ = false;
  } else if (scene_.mishap(50)) {
    options_.suspected();
    co_await scene_.pause(0ms, pick<Duration>(scene_.node.random(), {5ms, 100ms, 1s}));
  } else if (scene_.mishap(150)) {
    co_await scene_.pause(options_.transaction_time_out, options_.transaction_time_out + 1s);
  } else {
    co_await scene_.pause(0ms, 30ms);
  }
}

rt::Task<void> TransactionalProducer::begin() {
  if (options_.speaks == Speaks::both && scene_.draw_below(3) == 0) {
    const bool first = protocol_ == TransactionProtocol::first;
    protocol_ = first ? TransactionProtocol::second : TransactionProtocol::first;
    scene_.tally.add(Reached::protocol_changes);
  }
  transaction_ = scene_.history.began(lineage_.id, pair_.id);
  began_ = scene_.node.loop().now();
  trouble_ = Trouble::none;
  if (protocol_ == TransactionProtocol::second) co_return;
  const Reply reply = co_await insist(begin_request(claim()));
  if (!reply.ok()) refused("the beginning", reply.refusal);
}

TransactionalProducer::Batch TransactionalProducer::make_batch(NamedWrites writes) {
  std::int32_t& sequence = sequences_[writes.front().second.at];
  const record::BatchOptions options{.codec = options_.codec,
                                     .producer_id = pair_.id,
                                     .producer_epoch = pair_.epoch,
                                     .base_sequence = sequence,
                                     .transactional = true};
  sequence += narrow<std::int32_t>(writes.size());
  api::ProduceItem item =
      make_item(writes, options, scene_.node.loop().wall_now(), scene_.node.random());
  return {std::move(writes), std::move(item)};
}

/// A partition gets one or two batches. All are dealt to three requests, which travel side by side.
rt::Task<void> TransactionalProducer::send(std::vector<Write> writes) {
  co_await between_steps();
  if (!goes_well()) co_return;
  std::map<PartitionRef, std::vector<NamedWrites>> parts;
  for (const Write& write : writes) {
    std::vector<NamedWrites>& part = parts[write.at];
    if (part.empty() || (part.size() == 1 && scene_.draw_below(3) == 0)) part.emplace_back();
    part.back().emplace_back(scene_.history.wrote(transaction_, write), write);
  }
  std::deque<Batch> batches;
  std::array<std::vector<Batch*>, 3> requests;
  for (auto& [at, part] : parts) {
    const std::size_t request = scene_.draw_below(2);
    batches.push_back(make_batch(std::move(part.front())));
    const Batch& first = *requests[request].emplace_back(&batches.back());
    if (part.size() == 1) continue;
    batches.push_back(make_batch(std::move(part.back())));
    requests.back().emplace_back(&batches.back())->predecessor = &first;
  }
  rt::Scope scope(scene_.node.loop());
  for (std::vector<Batch*>& request : requests) scope.spawn(deliver(std::move(request)));
  co_await scope.join();
}

rt::Task<void> TransactionalProducer::deliver(std::vector<Batch*> batches) {
  const bool was_superseded = is_superseded();
  while (!batches.empty() && goes_well()) {
    std::vector<api::ProduceItem> items;
    std::vector<bool> is_next;
    for (const Batch* batch : batches) {
      items.push_back(batch->item);
      is_next.push_back(!batch->predecessor || batch->predecessor->acknowledged);
    }
    const Reply reply = co_await connections_.ask(produce_request(claim(), std::move(items)));
    if (reply.refusal != Refusal::none) refused("a produce request", reply.refusal);
    for (std::size_t i = 0; i < reply.batches.size(); ++i)
      take_outcome(*batches[i], reply.batches[i], is_next[i]);
    if (std::erase_if(batches, [](const Batch* one) { return one->acknowledged; }) > 0 &&
        was_superseded)
      report(Violation::zombie_served, "a batch was acknowledged");
    if (batches.empty()) co_return;
    if (scene_.mishap(5)) trouble_ = std::max(trouble_, Trouble::gave_up);
    if (!reply.failure) co_await scene_.pause(0ms, 200ms);
  }
}

void TransactionalProducer::take_outcome(Batch& batch, const api::ProduceOutcome& outcome,
                                         bool is_next) {
  if (outcome.failure) return;
  const bool is_ahead = outcome.refusal == Refusal::out_of_order_sequence ||
                        outcome.refusal == Refusal::unknown_producer;
  if (is_ahead && !is_next) return;
  if (!outcome.ok()) return refused("a batch", outcome.refusal);
  batch.acknowledged = true;
  Offset offset = outcome.base_offset;
  if (offset.value < 0) return report(Violation::wrong_refusal, "a batch was told no offset");
  for (const auto& [name, write] : batch.writes)
    scene_.history.acknowledged(name, std::exchange(offset, offset.next()));
}

rt::Task<void> TransactionalProducer::send_offset(api::MemberId from, api::OffsetToCommit offset) {
  co_await between_steps();
  if (!goes_well()) co_return;
  const bool is_member = from.generation >= 0;
  const Reply reply = co_await insist(offset_request(claim(), std::move(from), std::move(offset)));
  if (is_member && reply.refusal == Refusal::fenced_instance)
    trouble_ = Trouble::left_group;
  else if (!reply.ok())
    refused("an offset", reply.refusal);
}

rt::Task<bool> TransactionalProducer::end() {
  co_await between_steps();
  const bool left_group = trouble_ == Trouble::left_group;
  const bool committed = goes_well() && !scene_.mishap(5) && co_await commit();
  if (alive_ && !committed) co_await abort();
  if (alive_ && connections_.lingering() > lingering_before_) co_await renew_epoch();
  if (alive_ && left_group) {
    scene_.tally.add(Reached::fencings);
    alive_ = false;
  }
  co_return committed;
}

rt::Task<bool> TransactionalProducer::commit() {
  // The commit of a zombie must be without effect, so the history does not hear of it.
  const bool was_superseded = is_superseded();
  if (!was_superseded) scene_.history.commit_asked(transaction_);
  const Question question = end_request(claim(), TransactionState::committed);
  // In the first protocol, only the position of its beginning tells one transaction from the next.
  const bool overtakes = scene_.mishap(protocol_ == TransactionProtocol::first ? 8 : 50);
  Reply reply =
      co_await (overtakes ? connections_.ask_and_overtake(question) : connections_.ask(question));
  const bool repeats = reply.failure.has_value();
  while (reply.failure && !scene_.mishap(8)) {
    scene_.tally.add(Reached::repeated_ends);
    reply = co_await connections_.ask(question);
  }
  if (reply.ok()) {
    if (was_superseded) report(Violation::zombie_served, "a commit succeeded");
    scene_.history.told(transaction_, Transaction::Stage::committed);
    scene_.tally.add(Reached::commits);
    take_pair(reply.pair);
    co_return true;
  }
  if (!reply.failure) refused("the commit", reply.refusal);
  // That the epoch is over does not say what became of an earlier try.
  if (reply.failure || (repeats && reply.refusal != Refusal::invalid_transaction_state)) {
    scene_.tally.add(Reached::unknown_outcomes);
    alive_ = false;
  }
  co_return false;
}

rt::Task<void> TransactionalProducer::abort() {
  const bool first = protocol_ == TransactionProtocol::first;
  // A new epoch aborts too, and some clients take it at once.
  const bool ends = !first || trouble_ == Trouble::none ||
                    (trouble_ != Trouble::refused && scene_.draw_below(2) == 0);
  if (ends) {
    const Reply reply = co_await insist(end_request(claim(), TransactionState::aborted));
    if (reply.ok())
      take_pair(reply.pair);
    else
      first ? refused("the abort", reply.refusal) : fenced("the abort", reply.refusal);
  }
  if (first && trouble_ != Trouble::none) co_await renew_epoch();
  // An instance that is fenced has had its transaction aborted by the new one.
  scene_.history.told(transaction_, Transaction::Stage::aborted);
  scene_.tally.add(Reached::aborts);
}

rt::Task<void> TransactionalProducer::renew_epoch() {
  const Reply reply = co_await insist(init_request(claim(), options_.transaction_time_out));
  if (!reply.ok()) co_return fenced("a new epoch", reply.refusal);
  if (reply.pair == pair_) report(Violation::wrong_refusal, "the new epoch is the old one");
  take_pair(reply.pair);
}

}  // namespace weir::sim
