// Flushes keep their order and their bytes, whatever happens between upload and commit.
#include <gtest/gtest.h>

#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

using testing::quick_options;
using testing::SteeredBroker;
using testing::values_of;

class FlushQueueTest : public testing::SteeredCluster {
 protected:
  /// `large_` becomes a segment, a short value travels inline.
  static Options options_of(const std::string& host) {
    Options options = quick_options(host);
    options.inline_bytes = 200;
    options.maintenance.horizon_interval = 1s;
    return options;
  }
  /// Returns how many uploads it took.
  int send_two_across_an_expiry(FeatureLevel level) {
    Options options = options_of("a");
    options.feature_level = level;
    options.maintenance.enabled = false;
    SteeredBroker& a = steered(options);
    SteeredBroker& b = steered(quick_options("b"));
    api::PartitionRef at = topic(a);
    a.log.hold = true;
    Answer& one = send(a, at, large_);
    world_.run_for(100ms);
    Answer& two = send(a, at, "second");
    await_expiry(a);
    a.log.hold = false;
    world_.run_for(10s);
    EXPECT_TRUE(acknowledged(one) && acknowledged(two));
    EXPECT_EQ(values_of(records(b, at)), (std::vector<std::string>{large_, "second"}));
    return a.store.uploads;
  }
  /// The horizon moves only while a segment waits for its deletion.
  void keep_the_horizon_moving(SteeredBroker& broker, int seconds) {
    const api::PartitionRef at{create_topic(broker.host, broker.engine, "other"),
                               PartitionIndex(0)};
    for (int i = 0; i < seconds; ++i) {
      ASSERT_TRUE(writes(broker, at, large_));
      get(node(broker.host), broker->delete_records({{at, Offset(-1)}}, soon(broker.host)));
      world_.run_for(1s);
    }
  }
  const std::string large_ = std::string(1'000, 'x');
};

TEST_F(FlushQueueTest, a_new_registration_keeps_the_order_at_level_1) {
  EXPECT_EQ(send_two_across_an_expiry(FeatureLevel(1)), 2);
}

TEST_F(FlushQueueTest, a_new_registration_uploads_nothing_again) {
  EXPECT_EQ(send_two_across_an_expiry(FeatureLevel(2)), 1);
}

TEST_F(FlushQueueTest, a_segment_that_the_horizon_passes_is_not_overtaken) {
  Options patient = options_of("a");
  patient.session_timeout = 60s;
  SteeredBroker& a = steered(patient);
  SteeredBroker& b = steered(options_of("b"));
  api::PartitionRef at = topic(a);
  a.store.data_takes = 8s;
  send(a, at, large_);
  world_.run_for(100ms);
  a.store.data_takes = 5ms;
  send(a, at, "second");
  keep_the_horizon_moving(b, 12);
  EXPECT_EQ(a.store.uploads, 2);
  EXPECT_EQ(values_of(records(b, at)), (std::vector<std::string>{large_, "second"}));
}

TEST_F(FlushQueueTest, an_upload_that_is_always_too_slow_ends_with_its_client_and_leaves_nothing) {
  SteeredBroker& a = steered(options_of("a"));
  SteeredBroker& b = steered(options_of("b"));
  a.store.data_takes = 8s;
  send(a, topic(a), testing::noise(100'000), 10s);
  keep_the_horizon_moving(b, 40);
  EXPECT_EQ(a.store.uploads, 2);
  auto listed = get(node("a"), store_.list("data/", ""));
  for (const auto& [name, bytes, etag] : listed.value().objects) EXPECT_LT(bytes, 100'000u) << name;
}

TEST_F(FlushQueueTest, memory_that_a_request_still_reads_is_never_stamped) {
  SteeredBroker& a = steered(options_of("a"));
  api::PartitionRef at = topic(a);
  std::vector<std::pair<SharedBytes, SharedBytes>> held;
  a.store.on_upload = a.log.on_create = [&](const BytesChain& body) {
    for (const SharedBytes& part : body.parts())
      held.emplace_back(part, SharedBytes::copy_of(part.view()));
  };
  for (const std::string& value : {large_, std::string("inline"), large_})
    ASSERT_TRUE(writes(a, at, value));
  for (const auto& [now, sent] : held) EXPECT_TRUE(now == sent);
  std::vector<std::int64_t> offsets;
  values_of(records(a, at), &offsets);
  EXPECT_EQ(offsets, (std::vector<std::int64_t>{0, 1, 2}));
}

TEST_F(FlushQueueTest, memory_that_the_store_is_done_with_is_served_without_a_copy) {
  SteeredBroker& a = steered(options_of("a"));
  api::PartitionRef at = topic(a);
  for (const std::string& value : {large_, std::string("inline")}) {
    const api::ProduceItem item = testing::batch_of(at, {value});
    const Offset offset = produce("a", a.engine, item).base_offset;
    const BytesChain served = fetch("a", a.engine, at, offset).records;
    EXPECT_EQ(served.parts().at(0).view().data(), item.batch.view().data());
  }
}

TEST_F(FlushQueueTest, readers_do_not_change_what_a_store_in_memory_holds) {
  SteeredBroker& a = steered(options_of("a"));
  const TopicId id = create_topic("a", a.engine, "t", 3);
  // The region in the middle is far from both ends of its segment, so it is read by itself.
  auto batch = [&](int partition) {
    return testing::batch_of({id, PartitionIndex(partition)}, {testing::noise(400'000)});
  };
  get(node("a"), a->produce({batch(0), batch(1), batch(2)}, soon("a")));
  for (const char* host : {"b", "c"})
    EXPECT_EQ(values_of(records(steered(options_of(host)), {id, PartitionIndex(1)})).size(), 1u);
}

TEST_F(FlushQueueTest, a_batch_is_no_duplicate_of_one_in_a_topic_that_was_deleted_elsewhere) {
  SteeredBroker& a = steered(quick_options("a"));
  SteeredBroker& b = steered(quick_options("b"));
  api::PartitionRef at = topic(a);
  testing::Producer first{get(node("a"), a->new_producer_id(soon("a"))).value()};
  testing::Producer again = first;
  ASSERT_TRUE(produce("a", a.engine, testing::batch_of(at, {"old"}, &first)).ok());
  a.log.read_takes = 1s;
  ASSERT_TRUE(get(node("b"), b->delete_topics({at.topic}, soon("b"))).front().ok());
  ASSERT_TRUE(a->catalog().partition(at)) << "it has not heard of the deletion";
  EXPECT_EQ(produce("a", a.engine, testing::batch_of(at, {"new"}, &again)).refusal,
            api::Refusal::unknown_topic);
}

TEST_F(FlushQueueTest, all_brokers_serve_the_leader_epoch_of_the_command) {
  SteeredBroker& a = steered(quick_options("a"));
  SteeredBroker& b = steered(quick_options("b"));
  const NodeId of_c = steered(quick_options("c"))->node_id();
  api::PartitionRef at = topic(a);
  node("c").pause();
  a.log.create_takes = 50ms;
  for (const char* value : {"zero", "one"}) {
    send(a, at, value);
    world_.run_for(10ms);
  }
  ASSERT_TRUE(get(node("a"), a->expire_broker(of_c, soon("a"))).ok());
  ASSERT_EQ(values_of(records(a, at)).size(), 2u);
  EXPECT_TRUE(records(a, at) == records(b, at));
}

}  // namespace
}  // namespace weir::engine
