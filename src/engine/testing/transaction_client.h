// TransactionClient: a transactional producer for tests, which speaks to engines as handlers do.
//
// Each call names its engine, so a client can change brokers at any step. Its tasks must run on
// that engine's node, and the client outlives them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/engine.h"
#include "api/transactions.h"
#include "record/builder.h"
#include "record/validate.h"

namespace weir::engine::testing {

class TransactionClient {
 public:
  explicit TransactionClient(std::string id,
                             api::TransactionProtocol protocol = api::TransactionProtocol::second)
      : claim{.id = std::move(id), .protocol = protocol} {}

  /// Initialises as a new instance, or with its pair if it has one.
  rt::Task<api::PairOutcome> init(api::Engine& engine, Duration timeout = 60s) {
    co_return adopt(co_await engine.transactions()->init(
        claim, static_cast<std::int32_t>(timeout / 1ms), wait(engine)));
  }
  /// Only the first protocol needs this step.
  rt::Task<api::Outcome> begin(api::Engine& engine) {
    return engine.transactions()->begin(claim, wait(engine));
  }
  /// Makes the next batch for a partition, with one record. No value makes a tombstone.
  api::ProduceItem batch(api::PartitionRef at, const std::optional<std::string>& value,
                         const std::optional<std::string>& key = std::nullopt) {
    record::BatchBuilder builder({.producer_id = claim.pair.id,
                                  .producer_epoch = claim.pair.epoch,
                                  .base_sequence = sequences_[at]++,
                                  .transactional = true});
    const auto bytes = [](const auto& text) {
      return text ? std::optional(as_bytes(*text)) : std::nullopt;
    };
    builder.append({.timestamp = timestamp, .key = bytes(key), .value = bytes(value)});
    api::ProduceItem item{.at = at, .batch = std::move(builder).finish().value()};
    item.info =
        record::validate_batch(item.batch.view(), {.timestamps = {.after_max_ms = INT64_MAX}})
            .value();
    return item;
  }
  /// Produces batches in one request, and returns the first outcome that is bad, or else the last.
  rt::Task<api::ProduceOutcome> send(api::Engine& engine, std::vector<api::ProduceItem> items) {
    const api::JoinOutcome joined = co_await engine.transactions()->join(claim, wait(engine));
    if (!joined.ok()) co_return api::ProduceOutcome{joined};
    for (api::ProduceItem& item : items) {
      item.transaction = joined.transaction;
      item.client_gone = &gone;
    }
    const auto outcomes = co_await engine.produce(std::move(items), wait(engine).deadline);
    for (const api::ProduceOutcome& outcome : outcomes)
      if (!outcome.ok()) co_return outcome;
    co_return outcomes.back();
  }
  rt::Task<api::ProduceOutcome> send(api::Engine& engine, api::PartitionRef at,
                                     const std::optional<std::string>& value,
                                     const std::optional<std::string>& key = std::nullopt) {
    return send(engine, {batch(at, value, key)});
  }
  /// Adds an offset for a group without naming a member.
  rt::Task<api::Outcome> send_offset(api::Engine& engine, std::string group, api::PartitionRef at,
                                     std::int64_t offset) {
    const auto outcomes = co_await engine.transactions()->commit_offsets(
        claim, {.group = std::move(group), .generation = -1}, {{.at = at, .offset = offset}},
        wait(engine));
    co_return outcomes.front();
  }
  rt::Task<api::PairOutcome> commit(api::Engine& engine) {
    return end(engine, api::TransactionState::committed);
  }
  rt::Task<api::PairOutcome> abort(api::Engine& engine) {
    return end(engine, api::TransactionState::aborted);
  }

  api::TransactionClaim claim;
  WallMillis timestamp{1'000};
  Duration patience = 30s;
  /// Set this to close the client's connections.
  bool gone = false;

 private:
  api::ClientWait wait(api::Engine& engine) const {
    return {engine.loop().now() + patience, &gone};
  }
  rt::Task<api::PairOutcome> end(api::Engine& engine, api::TransactionState outcome) {
    co_return adopt(co_await engine.transactions()->end(claim, outcome, wait(engine)));
  }
  api::PairOutcome adopt(api::PairOutcome outcome) {
    if (!outcome.ok() || outcome.pair == claim.pair) return outcome;
    claim.pair = outcome.pair;
    sequences_.clear();
    return outcome;
  }

  std::map<api::PartitionRef, std::int32_t> sequences_;
};

}  // namespace weir::engine::testing
