// The handlers of transactions over an engine that makes up as many ids, and such refusals, as the
// real one would take long to reach.
#include <gtest/gtest.h>

#include "api/transactions.h"
#include "broker/access/audit_log.h"
#include "broker/handlers/handlers.h"
#include "broker/testing/batches.h"
#include "broker/testing/rig.h"
#include "wire/add_offsets_to_txn.h"
#include "wire/find_coordinator.h"
#include "wire/list_transactions.h"
#include "wire/produce.h"
#include "wire/write_txn_markers.h"

namespace weir::broker::handlers {
namespace {

using K = KafkaError;

/// Has the ids "id-0", "id-1" and so on, and no room for another transaction.
class FullTransactions final : public api::TransactionApi {
 public:
  int ids = 0;

  rt::Task<api::PairOutcome> init(api::TransactionClaim, std::int32_t, api::ClientWait) override {
    co_return api::PairOutcome{{.refusal = api::Refusal::limit_reached}};
  }
  rt::Task<api::Outcome> begin(api::TransactionClaim, api::ClientWait) override {
    co_return api::Outcome{.refusal = api::Refusal::transaction_too_large};
  }
  rt::Task<api::JoinOutcome> join(api::TransactionClaim, api::ClientWait) override {
    co_return api::JoinOutcome{{}, 1};
  }
  rt::Task<std::vector<api::Outcome>> commit_offsets(api::TransactionClaim, api::MemberId,
                                                     std::vector<api::OffsetToCommit> offsets,
                                                     api::ClientWait) override {
    co_return std::vector(offsets.size(),
                          api::Outcome{.refusal = api::Refusal::transaction_too_large});
  }
  rt::Task<api::PairOutcome> end(api::TransactionClaim, api::TransactionState,
                                 api::ClientWait) override {
    co_return api::PairOutcome{{.refusal = api::Refusal::invalid_transaction_state}};
  }
  rt::Task<api::Outcome> force_abort(api::ProducerPair, api::ClientWait) override {
    co_return api::Outcome();
  }
  std::optional<api::TransactionInfo> describe(std::string_view) const override { return {}; }
  void visit_all(const std::function<bool(const api::TransactionSummary&)>& visit) const override {
    for (int i = 0; i < ids; ++i)
      if (!visit({.id = "id-" + std::to_string(i), .pair = {ProducerId(i)}})) return;
  }
  void visit_open(const std::function<bool(const api::TransactionSummary&)>&) const override {}
};

class ManyTransactions : public ::testing::Test {
 protected:
  ManyTransactions() {
    rig_.engine.level = FeatureLevel(2);
    rig_.engine.lent_transactions = &transactions_;
    rig_.engine.state.add_topic("t", 1);
  }
  wire::ListTransactionsResponse list(const wire::ListTransactionsRequest& request) {
    return client_.call<wire::ListTransactionsResponse>(request, 2);
  }

  FullTransactions transactions_;
  std::optional<AuditLog> audit_;
  testing::Rig rig_{handler_table(), {.complete = [this](BrokerParts& parts) {
                      parts.audit = &audit_.emplace(parts.log, parts.metrics);
                    }}};
  testing::RawClient client_ = rig_.connect();
};

TEST_F(ManyTransactions, a_broker_lists_the_ids_for_which_it_is_named_as_coordinator) {
  rig_.engine.state.add_broker(2, std::nullopt);
  transactions_.ids = 100;
  wire::FindCoordinatorRequest find{.key_type = 1};
  for (int i = 0; i < 100; ++i) find.coordinator_keys.push_back("id-" + std::to_string(i));
  const auto found = client_.call<wire::FindCoordinatorResponse>(find, 4);
  std::vector<std::string> own;
  for (const auto& row : found.coordinators)
    if (row.node_id == 1) own.push_back(row.key);
  EXPECT_NEAR(own.size(), 50, 25);
  const auto answer = list({});
  std::vector<std::string> listed;
  for (const auto& row : answer.transaction_states) listed.push_back(row.transactional_id);
  EXPECT_EQ(listed, own);
}

TEST_F(ManyTransactions, a_list_of_a_million_ids_stops_at_the_memory_for_answers) {
  transactions_.ids = 1'000'000;
  const auto answer = list({});
  EXPECT_EQ(K(answer.error_code), K::coordinator_load_in_progress);
  EXPECT_TRUE(answer.transaction_states.empty());
  EXPECT_EQ(rig_.log.count("ask for fewer transactional ids"), 1u);
  EXPECT_EQ(rig_.memory.out.pool().used(), 0u);
}

TEST_F(ManyTransactions, a_filter_finds_its_few_among_a_million_ids) {
  transactions_.ids = 1'000'000;
  EXPECT_EQ(list({.transactional_id_pattern = "id-9.*999"}).transaction_states.size(), 111u);
  EXPECT_EQ(list({.producer_id_filters = {999'999}}).transaction_states.size(), 1u);
}

TEST_F(ManyTransactions, a_transaction_that_finds_no_room_to_begin_is_told_to_wait) {
  const wire::AddOffsetsToTxnRequest request{.transactional_id = "x"};
  EXPECT_EQ(K(client_.call<wire::AddOffsetsToTxnResponse>(request, 4).error_code),
            K::coordinator_load_in_progress);
}

TEST_F(ManyTransactions, a_transaction_with_too_many_partitions_is_told_to_abort) {
  rig_.engine.refuse_produce = [](const auto&) { return api::Refusal::transaction_too_large; };
  const BytesChain batch(testing::make_batch({.transactional = true}));
  const wire::ProduceRequest request{
      "x", -1, 1'000, {{.name = "t", .partition_data = {{0, batch}}}}};
  for (const std::int16_t v : {10, 11, 12}) {
    const auto answer = client_.call<wire::ProduceResponse>(request, v);
    EXPECT_EQ(K(answer.responses.at(0).partition_responses.at(0).error_code),
              v == 10 ? K::invalid_txn_state : K::transaction_abortable);
  }
}

TEST_F(ManyTransactions, many_aborts_by_an_operator_are_answered_and_audited) {
  wire::WriteTxnMarkersRequest request;
  for (int i = 0; i < 20'000; ++i)
    request.markers.push_back({.producer_id = i, .topics = {{"t", {0}}}});
  const auto answer = client_.call<wire::WriteTxnMarkersResponse>(request, 1);
  EXPECT_EQ(answer.markers.size(), 20'000u);
  EXPECT_EQ(answer.markers.back().producer_id, 19'999);
  EXPECT_EQ(rig_.log.count("abort of producer 3 at epoch 0"), 1u);
}

}  // namespace
}  // namespace weir::broker::handlers
