#include "broker/access/resolve.h"

#include "broker/access/access_for_test.h"

namespace weir::broker {
namespace {

using K = KafkaError;

class Resolve : public AccessOfAFetch {
 protected:
  static rt::Task<void> keep(rt::Task<TopicView> task, std::optional<TopicView>* view) {
    view->emplace(co_await std::move(task));
  }
  TopicView run(rt::Task<TopicView> task) {
    std::optional<TopicView> view;
    rig.node.spawn(keep(std::move(task), &view));
    rig.run_while([&] { return !view; });
    return view.value();
  }
  TopicView for_reading(const Names& names) { return run(resolve(access, names, Operation::read)); }

  TopicId id = rig.engine.state.add_topic("t", 2);
};

TEST_F(Resolve, what_is_known_costs_no_barrier) {
  const TopicView topics = for_reading({{.name = "t", .partitions = {0, 1}}, {.id = id}});
  EXPECT_EQ(topics.find("t", 1).at, (api::PartitionRef{id, PartitionIndex(1)}));
  EXPECT_EQ(topics.find(id).topic->name, "t");
  EXPECT_EQ(rig.engine.barriers, 0);
}

TEST_F(Resolve, nothing_is_called_unknown_without_a_barrier) {
  const TopicView topics(access, Operation::read);
  EXPECT_EQ(topics.find("absent").finding, Finding::needs_barrier);
  EXPECT_EQ(topics.find("t", 2).error, K::kafka_storage_error);
}

TEST_F(Resolve, one_barrier_serves_all_names_and_is_told_them) {
  rig.engine.unseen_change = [&] { rig.engine.state.add_topic("new", 1); };
  const auto other = rig.node.random().id128<TopicId>();
  const Names names = {{.name = "new", .partitions = {0}}, {.name = "absent"}, {.id = other}};
  const TopicView topics = for_reading(names);
  EXPECT_TRUE(topics.find("new", 0));
  EXPECT_EQ(topics.find("absent").error, K::unknown_topic_or_partition);
  EXPECT_EQ(topics.find(other).error, K::unknown_topic_id);
  EXPECT_EQ(rig.engine.barriers, 1);
  EXPECT_EQ(rig.engine.last_barrier_about, names);
}

TEST_F(Resolve, a_missing_partition_of_a_known_id_is_no_unknown_id) {
  for (const std::int32_t index : {-1, 2})
    EXPECT_EQ(for_reading({{.id = id, .partitions = {index}}}).find(id, index).error,
              K::unknown_topic_or_partition);
}

TEST_F(Resolve, a_failed_barrier_is_said_in_the_code_of_the_api) {
  rig.engine.failure = ErrorCode::unavailable;
  const TopicView topics = for_reading({{.name = "t"}, {.name = "absent"}});
  EXPECT_TRUE(topics.find("t"));
  EXPECT_EQ(topics.find("absent").error, K::kafka_storage_error);
  context.api_key = 3;
  EXPECT_EQ(topics.find("absent").error, K::leader_not_available);
}

TEST_F(Resolve, a_fresh_view_finds_nothing_after_a_failed_barrier) {
  rig.engine.failure = ErrorCode::unavailable;
  const TopicView topics = run(resolve_fresh(access, {{.name = "t"}}, Operation::read));
  EXPECT_EQ(topics.find("t").finding, Finding::barrier_failed);
}

TEST_F(Resolve, a_forbidden_topic_looks_the_same_whether_it_exists_or_not) {
  rights.denied = {"read topic t", "read topic absent"};
  const TopicView topics = for_reading({{.name = "t"}, {.name = "absent"}});
  for (const Lookup& found : {topics.find("t"), topics.find(id, 9), topics.find("absent")}) {
    EXPECT_EQ(found.error, K::topic_authorization_failed);
    EXPECT_EQ(found.topic, nullptr);
  }
  EXPECT_EQ(rig.engine.barriers, 0);
}

TEST_F(Resolve, lists_and_barriers_leave_out_what_is_forbidden) {
  rig.engine.state.add_topic("u", 1);
  rights.denied = {"read topic t"};
  std::string seen;
  for_reading({{.name = "t"}, {.name = "absent"}}).visit("", [&](const api::TopicInfo& topic) {
    seen += topic.name;
    return true;
  });
  EXPECT_EQ(seen, "u");
  EXPECT_EQ(rig.engine.last_barrier_about, Names{{.name = "absent"}});
}

}  // namespace
}  // namespace weir::broker
