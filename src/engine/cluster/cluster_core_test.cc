#include "engine/cluster/cluster_core.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "commitlog/memory_log.h"
#include "engine/cluster/genesis.h"
#include "objstore/memory_store.h"
#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::engine {

namespace {

/// A broker that holds no records.
struct CoreNode final : DataHalf {
  CoreNode(rt::sim::SimNode& node, objstore::ObjectStore& store, commitlog::CommitLog& log,
           Options options)
      : core({.loop = node.loop(),
              .random = node.random(),
              .store = store,
              .log = log,
              .background_store = store,
              .background_log = log,
              .logger = logger,
              .metrics = metrics},
             std::move(options)) {
    core.attach(*this);
  }
  void after_fold(const state::EntryView&, const state::Folded&,
                  const state::ChangedPartitions&) override {
    pending_after_fold = core.proposer().pending();
  }
  void after_reload() override {}
  std::size_t parked_fetches() const override { return 0; }
  bool busy() const override { return false; }
  std::string space_trouble() const override { return {}; }
  std::string write_trouble() const override { return trouble; }

  std::optional<std::size_t> pending_after_fold;
  std::string trouble;
  NullLogger logger;
  Metrics metrics;
  ClusterCore core;
};

template <class T>
rt::Task<void> keep(rt::Task<T> task, std::optional<T>& result) {
  result = co_await std::move(task);
}

class ClusterCoreTest : public ::testing::Test {
 protected:
  ClusterCoreTest() { start("a"); }

  void start(const std::string& host) {
    Options options;
    options.found_with_rights = host == "a";
    options.endpoints.push_back({"PLAINTEXT", "plaintext", host, 9092});
    options.maintenance.truncate_entries_min = 1;
    options.maintenance.log_grace = 1s;
    node_ = &world_.start_node({.host = host});
    broker_ = &node_->make<CoreNode>(*node_, store_, log_, options);
    EXPECT_TRUE(get(core().start(soon())).has_value());
  }
  void restart() {
    core().stop_serving();
    node_->spawn(core().leave(soon()));
    world_.run_for(1s);
    start("b");
  }
  template <class T>
  T get(rt::Task<T> task) {
    std::optional<T> result;
    node_->spawn(keep(std::move(task), result));
    world_.run_while([&] { return !result; }, 60s);
    ENSURE(result.has_value());
    return std::move(*result);
  }
  ClusterCore& core() { return broker_->core; }
  MonoTime soon() { return node_->loop().now() + 10s; }
  TopicId create_topic() {
    const auto made = get(core().topics().create_topics({{.name = "t"}}, soon()));
    EXPECT_TRUE(made.front().ok());
    return made.front().id;
  }

  rt::sim::SimWorld world_{42};
  objstore::MemoryStore store_;
  commitlog::MemoryLog log_;
  rt::sim::SimNode* node_ = nullptr;
  CoreNode* broker_ = nullptr;
};

TEST_F(ClusterCoreTest, creates_grows_and_deletes_topics) {
  const TopicId id = create_topic();
  ASSERT_TRUE(get(core().topics().create_partitions({{id, 3}}, soon())).front().ok());
  EXPECT_EQ(core().state().topic(id)->partitions, 3);
  ASSERT_TRUE(get(core().topics().delete_topics({id}, soon())).front().ok());
  EXPECT_EQ(core().state().topic(id), nullptr);
}

TEST_F(ClusterCoreTest, keeps_security_records_and_the_founders_choice_across_a_restart) {
  using enum api::SecurityKind;
  const api::SecurityChange first{.writes = {{credential, "k", "v"}}, .guards = {{credential, 0}}};
  EXPECT_TRUE(get(core().security().change(first, soon())).ok());
  restart();
  EXPECT_TRUE(core().security().records(rights).contains(api::kRightsChecked));
  EXPECT_EQ(core().security().records(credential), (api::SecurityRecords{{"k", "v"}}));
  EXPECT_EQ(get(core().security().change(first, soon())).refusal, api::Refusal::guard_mismatch);
  EXPECT_TRUE(get(core().security().change({.writes = {{credential, "k", {}}}}, soon())).ok());
  EXPECT_TRUE(core().security().records(credential).empty());
}

TEST_F(ClusterCoreTest, serves_a_classic_member_and_expires_it) {
  api::GroupApi& groups = core().groups().classic();
  const api::JoinRequest join{.group = "g",
                              .new_member = "m",
                              .session_timeout_ms = 6'000,
                              .rebalance_timeout_ms = 6'000,
                              .protocol_type = "consumer",
                              .protocols = {{.name = "range"}},
                              .group_size_max = 1};
  const api::JoinAnswer joined = get(groups.join(join, soon(), nullptr));
  const api::MemberId member{.group = "g", .member = "m", .generation = joined.generation};
  EXPECT_TRUE(get(groups.sync({.from = member}, soon(), nullptr)).ok());
  world_.run_for(10s);
  EXPECT_EQ(get(groups.heartbeat(member, soon())).refusal, api::Refusal::unknown_member);
}

TEST_F(ClusterCoreTest, assigns_partitions_to_a_consumer) {
  const api::PartitionRef at{create_topic(), PartitionIndex(0)};
  const api::ConsumerHeartbeat join{.group = "g",
                                    .member = "m",
                                    .rebalance_timeout_ms = 6'000,
                                    .topics = std::vector<std::string>{"t"}};
  EXPECT_EQ(get(core().groups().consumer().heartbeat(join, soon())).assignment,
            api::PartitionList{at});
}

TEST_F(ClusterCoreTest, offsets_survive_truncation_and_a_restart_from_a_snapshot) {
  const api::OffsetToCommit offset{.at = {create_topic(), PartitionIndex(0)}, .offset = 7};
  ASSERT_TRUE(
      get(core().groups().offsets().commit_offsets({.group = "g"}, {offset}, soon())).front().ok());
  const Position committed = core().folded();
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(get(core().snapshotter().write()).has_value());
  world_.run_for(30s);
  ASSERT_GT(get(log_.read_floor()).value(), committed);

  restart();
  const api::FetchedOffsets found = core().groups().offsets().read_offsets({.group = "g"});
  ASSERT_EQ(found.offsets.size(), 1u);
  EXPECT_EQ(found.offsets.front().offset, 7);
}

TEST_F(ClusterCoreTest, a_successor_finds_the_cluster_and_nobody_in_it) {
  EXPECT_TRUE(core().founded());
  restart();
  EXPECT_FALSE(core().founded());
  EXPECT_EQ(core().state().brokers().size(), 1u);
}

TEST_F(ClusterCoreTest, an_empty_log_beside_a_snapshot_founds_no_cluster) {
  ASSERT_TRUE(get(core().snapshotter().write()).has_value());
  const Result<void> checked = get(refuse_orphaned_data(store_, commitlog::MemoryLog()));
  ASSERT_FALSE(checked.has_value());
  EXPECT_TRUE(checked.error().is(ErrorCode::configuration));
}

TEST_F(ClusterCoreTest, producer_ids_come_in_blocks_that_are_never_reused) {
  const ProducerId first = get(core().producer_ids().take(soon())).value();
  const Position allocated = core().folded();
  EXPECT_EQ(get(core().producer_ids().take(soon())).value(), first.next());
  EXPECT_EQ(core().folded(), allocated);
  restart();
  EXPECT_GT(get(core().producer_ids().take(soon())).value(), first.next());
}

TEST_F(ClusterCoreTest, the_data_half_hears_of_a_fold_after_the_proposer) {
  broker_->pending_after_fold.reset();
  create_topic();
  EXPECT_EQ(broker_->pending_after_fold, 0u);
}

TEST_F(ClusterCoreTest, trouble_of_the_data_half_makes_the_broker_not_ready) {
  EXPECT_EQ(core().not_ready_reason(), std::nullopt);
  broker_->trouble = "no stream";
  EXPECT_EQ(core().not_ready_reason(), "cannot commit: no stream");
}

}  // namespace

}  // namespace weir::engine
