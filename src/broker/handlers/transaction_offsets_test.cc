// TxnOffsetCommit, and what OffsetFetch shows of it.
#include "broker/handlers/testing/transaction_apis.h"
#include "wire/consumer_group_heartbeat.h"

namespace weir::broker::handlers {
namespace {

class TransactionOffsets : public TransactionApis {
 protected:
  using Fetched = std::pair<K, std::int64_t>;

  Fetched fetched(bool require_stable) {
    wire::OffsetFetchRequest request{.group_id = "g", .require_stable = require_stable};
    request.topics = {{{.name = "t", .partition_indexes = {0}}}};
    const auto answer = client_->call<wire::OffsetFetchResponse>(request, 7);
    const auto& row = answer.topics.at(0).partitions.at(0);
    return {K(row.error_code), row.committed_offset};
  }
  wire::TxnOffsetCommitRequest as_member(const std::string& member, std::int32_t generation) const {
    wire::TxnOffsetCommitRequest request = offsets_request(pair_, 1);
    request.member_id = member;
    request.generation_id_or_member_epoch = generation;
    return request;
  }

  Pair pair_ = init().pair;
};

TEST_F(TransactionOffsets, are_unstable_until_the_commit_in_every_version) {
  for (std::int16_t v = 0; v <= wire::TxnOffsetCommitRequest::kVersionMax; ++v) {
    if (v < 5) ASSERT_EQ(add_offsets(pair_), K::none);
    EXPECT_EQ(commit_in(offsets_request(pair_, v), v), K::none);
    EXPECT_EQ(fetched(true), Fetched(K::unstable_offset_commit, -1));
    EXPECT_EQ(fetched(false), Fetched(K::none, v - 1));
    ASSERT_EQ(finish(pair_, kCommit, 4).error, K::none);
    EXPECT_EQ(fetched(true), Fetched(K::none, v));
  }
  EXPECT_EQ(fetch_all().groups.at(0).topics.at(0).partitions.at(0).metadata, "note");
}

TEST_F(TransactionOffsets, an_abort_leaves_the_older_offset) {
  ASSERT_EQ(commit(commit_request(3)), 0);
  ASSERT_EQ(commit_in(offsets_request(pair_, 9)), K::none);
  ASSERT_EQ(finish(pair_, kAbort).error, K::none);
  EXPECT_EQ(fetched(true), Fetched(K::none, 3));
}

TEST_F(TransactionOffsets, below_version_5_they_need_an_open_transaction) {
  for (std::int16_t v = 0; v <= 3; ++v)
    EXPECT_EQ(commit_in(offsets_request(pair_, 1), v), K::invalid_txn_state);
  EXPECT_EQ(commit_in(offsets_request(pair_, 1), 4), K::transaction_abortable);
}

TEST_F(TransactionOffsets, a_partition_with_only_a_pending_offset_is_not_among_all) {
  ASSERT_EQ(commit_in(offsets_request(pair_, 9)), K::none);
  EXPECT_TRUE(fetch_all().groups.at(0).topics.empty());
}

TEST_F(TransactionOffsets, a_later_ordinary_commit_stays) {
  ASSERT_EQ(commit_in(offsets_request(pair_, 9)), K::none);
  ASSERT_EQ(commit(commit_request(3)), 0);
  ASSERT_EQ(finish(pair_, kCommit).error, K::none);
  EXPECT_EQ(fetched(true), Fetched(K::none, 3));
}

TEST_F(TransactionOffsets, go_with_their_group) {
  ASSERT_EQ(commit_in(offsets_request(pair_, 9)), K::none);
  const wire::DeleteGroupsRequest request{{"g"}};
  ASSERT_EQ(client_->call<wire::DeleteGroupsResponse>(request, 2).results.at(0).error_code, 0);
  ASSERT_EQ(finish(pair_, kCommit).error, K::none);
  EXPECT_EQ(fetched(true), Fetched(K::none, -1));
}

TEST_F(TransactionOffsets, a_member_is_checked_but_may_commit_while_assignments_are_awaited) {
  const wire::JoinGroupResponse joined = join_fully();
  const std::int32_t generation = joined.generation_id;
  EXPECT_EQ(commit_in(as_member(joined.member_id, generation + 1)), K::illegal_generation);
  EXPECT_EQ(commit_in(as_member("stranger", generation)), K::unknown_member_id);
  EXPECT_EQ(commit_in(as_member(joined.member_id, generation)), K::none);
  EXPECT_EQ(commit_in(as_member("", -1)), K::none);
}

TEST_F(TransactionOffsets, an_unknown_group_has_its_own_code_from_version_6) {
  EXPECT_EQ(commit_in(as_member("m", 1), 5), K::illegal_generation);
  EXPECT_EQ(commit_in(as_member("m", 1), 6), K::group_id_not_found);
}

TEST_F(TransactionOffsets, a_wrong_member_epoch_has_its_own_code_from_version_6) {
  wire::ConsumerGroupHeartbeatRequest joining{.group_id = "g",
                                              .member_id = "m",
                                              .rebalance_timeout_ms = 1000,
                                              .subscribed_topic_names = {{"t"}}};
  joining.topic_partitions.emplace();
  const auto epoch = client_->call<wire::ConsumerGroupHeartbeatResponse>(joining, 1).member_epoch;
  EXPECT_EQ(commit_in(as_member("m", epoch + 1), 5), K::illegal_generation);
  EXPECT_EQ(commit_in(as_member("m", epoch + 1), 6), K::stale_member_epoch);
  EXPECT_EQ(commit_in(as_member("m", epoch), 6), K::none);
}

TEST_F(TransactionOffsets, a_bad_partition_fails_alone) {
  wire::TxnOffsetCommitRequest request = offsets_request(pair_, 1);
  request.topics[0].partitions.push_back({.partition_index = 2});
  request.topics[0].partitions.push_back(
      {.partition_index = 1, .committed_metadata = std::string(4'097, 'm')});
  request.topics.push_back({.topic_id = TopicId{{1}}, .partitions = {{}}});
  const auto answer = client_->call<wire::TxnOffsetCommitResponse>(request, 6);
  Errors errors;
  for (const auto& topic : answer.topics)
    for (const auto& row : topic.partitions) errors.push_back(K(row.error_code));
  EXPECT_EQ(errors, (Errors{K::none, K::unknown_topic_or_partition, K::offset_metadata_too_large,
                            K::unknown_topic_id}));
}

TEST_F(TransactionOffsets, an_empty_group_id_is_invalid) {
  wire::TxnOffsetCommitRequest request = offsets_request(pair_, 1);
  request.group_id = "";
  EXPECT_EQ(commit_in(request), K::invalid_group_id);
}

}  // namespace
}  // namespace weir::broker::handlers
