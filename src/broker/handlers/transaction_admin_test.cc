// What operators ask of transactions, and what they may not see.
#include <set>

#include "broker/handlers/testing/transaction_apis.h"
#include "broker/testing/fake_authorizer.h"
#include "wire/describe_producers.h"

namespace weir::broker::handlers {
namespace {

using Ids = std::set<std::string>;

/// This is a base class so that it outlives the broker.
struct WithRights {
  testing::FakeAuthorizer rights;
};

/// The transaction of "x" has one record, at offset 1 of partition 0.
class TransactionAdmin : protected WithRights, public TransactionApis {
 protected:
  TransactionAdmin() : TransactionApis({}, &rights) {
    EXPECT_EQ(produce(kNoPair, 0), K::none);
    EXPECT_EQ(produce(pair_, 0), K::none);
  }

  Ids listed(const wire::ListTransactionsRequest& request) {
    const auto answer = list(request);
    EXPECT_EQ(answer.error_code, 0);
    Ids ids;
    for (const auto& row : answer.transaction_states) ids.insert(row.transactional_id);
    return ids;
  }
  std::int64_t first_offset_of_producer() {
    const wire::DescribeProducersRequest request{{{"t", {0}}}};
    const auto answer = client_->call<wire::DescribeProducersResponse>(request, 0);
    return answer.topics.at(0).partitions.at(0).active_producers.at(0).current_txn_start_offset;
  }

  const Pair pair_ = init().pair;
  const Pair idle_ = init_as({"xy", 60'000}).pair;
};

TEST_F(TransactionAdmin, describe_shows_partitions_while_open_and_keeps_the_beginning) {
  const auto open = describe();
  EXPECT_EQ(open.transaction_state, "Ongoing");
  EXPECT_EQ((Pair{open.producer_id, open.producer_epoch}), pair_);
  EXPECT_NEAR(open.transaction_start_time_ms, rig_->node.loop().wall_now().value, 1'000);
  ASSERT_EQ(open.topics.size(), 1u);
  EXPECT_EQ(open.topics[0].topic, "t");
  EXPECT_EQ(open.topics[0].partitions, std::vector{0});
  ASSERT_EQ(finish(pair_, kCommit).error, K::none);
  EXPECT_TRUE(describe().topics.empty());
  EXPECT_EQ(describe().transaction_start_time_ms, open.transaction_start_time_ms);
}

TEST_F(TransactionAdmin, describe_answers_each_id_once_with_its_own_error) {
  const wire::DescribeTransactionsRequest request{{"unknown", "xy", "xy"}};
  const auto rows =
      client_->call<wire::DescribeTransactionsResponse>(request, 0).transaction_states;
  ASSERT_EQ(rows.size(), 2u);
  EXPECT_EQ(K(rows[0].error_code), K::transactional_id_not_found);
  EXPECT_EQ(rows[1].transaction_state, "Empty");
  EXPECT_EQ(rows[1].transaction_start_time_ms, -1);
}

TEST_F(TransactionAdmin, a_description_that_finds_no_memory_is_refused_for_now) {
  id_ = std::string(32'767, 'z');
  ASSERT_EQ(init().error, K::none);
  MemoryPool& out = rig_->memory.out.pool();
  ASSERT_TRUE(out.try_reserve(out.bytes_max()));
  EXPECT_EQ(K(describe().error_code), K::coordinator_load_in_progress);
  out.release(out.bytes_max());
  EXPECT_EQ(describe().error_code, 0);
}

TEST_F(TransactionAdmin, describe_producers_names_the_first_offset_of_an_open_transaction) {
  EXPECT_EQ(first_offset_of_producer(), 1);
  ASSERT_EQ(finish(pair_, kCommit, 4).error, K::none);
  EXPECT_EQ(first_offset_of_producer(), -1);
}

TEST_F(TransactionAdmin, list_filters_by_state_and_returns_the_words_that_it_does_not_know) {
  EXPECT_EQ(listed({}), (Ids{"x", "xy"}));
  EXPECT_EQ(listed({.state_filters = {"Ongoing"}}), Ids{"x"});
  EXPECT_EQ(listed({.state_filters = {"Empty", "PrepareCommit", "odd"}}), Ids{"xy"});
  const auto answer = list({.state_filters = {"ongoing", "Dead", "ongoing"}});
  EXPECT_EQ(answer.unknown_state_filters, std::vector<std::string>{"ongoing"});
  EXPECT_TRUE(answer.transaction_states.empty());
  EXPECT_EQ(listed({.state_filters = {"ongoing"}}), Ids{});
}

TEST_F(TransactionAdmin, list_filters_by_producer_and_by_duration) {
  EXPECT_EQ(listed({.producer_id_filters = {INT64_MAX, idle_.id, -1}}), Ids{"xy"});
  rig_->world.run_for(10s);
  EXPECT_EQ(listed({.state_filters = {"Ongoing"}, .duration_filter = 9'000}), Ids{"x"});
  EXPECT_EQ(listed({.state_filters = {"Ongoing"}, .duration_filter = 12'000}), Ids{});
}

TEST_F(TransactionAdmin, list_takes_an_expression_that_matches_the_whole_id) {
  EXPECT_EQ(listed({.transactional_id_pattern = "x"}), Ids{"x"});
  EXPECT_EQ(listed({.transactional_id_pattern = "y"}), Ids{});
  EXPECT_EQ(listed({.transactional_id_pattern = ".*y"}), Ids{"xy"});
  for (const char* all : {"", "x.*", "(?i)X.?", "xy|x", "^x\\C*$"})
    EXPECT_EQ(listed({.transactional_id_pattern = all}), (Ids{"x", "xy"})) << all;
}

TEST_F(TransactionAdmin, list_refuses_an_expression_that_is_broken_or_too_large) {
  for (const std::string& bad : std::vector<std::string>{"(", "x**", "(x)\\1", "\xff", "\\pL{1000}",
                                                         "(x{999}){999}", std::string(1'025, 'x')})
    EXPECT_EQ(K(list({.transactional_id_pattern = bad}).error_code), K::invalid_regular_expression)
        << bad;
}

TEST_F(TransactionAdmin, an_abort_marker_for_any_partition_ends_the_whole_transaction) {
  EXPECT_EQ(write_marker(pair_, {1, 2}), (Errors{K::none, K::unknown_topic_or_partition}));
  EXPECT_EQ(describe().transaction_state, "CompleteAbort");
  EXPECT_EQ(produce(pair_, 1), K::invalid_producer_epoch);
  EXPECT_EQ(write_marker(pair_, {0}), Errors{K::none});
  EXPECT_EQ(partition().last_stable, Offset(3));
  EXPECT_EQ(partition().end, Offset(3));
}

TEST_F(TransactionAdmin, no_other_marker_ends_it) {
  EXPECT_EQ(write_marker(pair_, {0}, kCommit), Errors{K::invalid_request});
  EXPECT_EQ(write_marker(pair_.next(), {0}), Errors{K::invalid_producer_epoch});
  EXPECT_EQ(write_marker(pair_, {2}), Errors{K::unknown_topic_or_partition});
  EXPECT_EQ(write_marker(idle_, {0}), Errors{K::none});
  EXPECT_EQ(write_marker(kNoPair, {0}), Errors{K::none});
  EXPECT_EQ(describe().transaction_state, "Ongoing");
}

TEST_F(TransactionAdmin, answers_leave_out_what_may_not_be_described) {
  rights.denied = {"describe topic t", "describe transactional_id xy"};
  EXPECT_EQ(listed({}), Ids{"x"});
  EXPECT_EQ(listed({.producer_id_filters = {idle_.id}}), Ids{});
  EXPECT_EQ(describe().error_code, 0);
  EXPECT_TRUE(describe().topics.empty());
}

TEST_F(TransactionAdmin, a_forbidden_id_looks_the_same_whether_it_exists_or_not) {
  for (const char* id : {"x", "unknown"}) {
    id_ = id;
    rights.denied = {"describe transactional_id " + id_, "write transactional_id " + id_};
    const auto row = describe();
    EXPECT_EQ(K(row.error_code), K::transactional_id_authorization_failed);
    EXPECT_EQ(row.transaction_state, "");
    EXPECT_EQ(init().pair, kNoPair);
    EXPECT_EQ(produce(pair_, 1), K::transactional_id_authorization_failed);
    EXPECT_EQ(finish(pair_, kAbort).error, K::transactional_id_authorization_failed);
  }
  EXPECT_EQ(partition().end, Offset(2));
}

TEST_F(TransactionAdmin, a_forbidden_topic_keeps_the_others_out_whether_it_exists_or_not) {
  create("secret");
  rights.denied = {"write topic secret", "write topic absent"};
  const wire::AddPartitionsToTxnRequest request{
      {}, "xy", idle_.id, idle_.epoch, {{"t", {0}}, {"secret", {0}}, {"absent", {0}}}};
  const auto answer = client_->call<wire::AddPartitionsToTxnResponse>(request, 3);
  EXPECT_EQ(errors_in(answer.results_by_topic_v3_and_below),
            (Errors{K::operation_not_attempted, K::topic_authorization_failed,
                    K::topic_authorization_failed}));
  EXPECT_EQ(listed({.state_filters = {"Empty"}}), Ids{"xy"});
}

}  // namespace
}  // namespace weir::broker::handlers
