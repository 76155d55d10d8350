// The brokers of a zone share one upload, and do without it when their packer fails.
#include <gtest/gtest.h>

#include "codec/crc32c.h"
#include "engine/segment/segment.h"
#include "engine/testing/linked_cluster.h"

namespace weir::engine {
namespace {

using testing::SteeredBroker;
using testing::values_of;

class PackerTest : public testing::LinkedCluster {
 protected:
  /// `sequencer` is in a zone of its own, and the others in `zone`.
  void start_four(const std::optional<std::string>& zone = "near") {
    for (const char* host : {"sequencer", "a", "b", "c"}) {
      Options options = paid_options(host, "far");
      if (!brokers_.empty()) options.zone = zone;
      options.inline_bytes = 0;
      options.beat.pack_below_bytes = 10'000;
      brokers_.push_back(&linked(options));
    }
    at_ = topic(*brokers_[0]);
    world_.run_for(5s);
  }
  /// Each broker from `first` on writes a record every 50 ms, and all must be acknowledged.
  void write_for(Duration time, std::size_t first = 1, std::size_t bytes = 1'000) {
    std::vector<Answer*> answers;
    for (Duration passed{}; passed < time; passed += 50ms) {
      for (std::size_t i = first; i < brokers_.size(); ++i)
        answers.push_back(&send(*brokers_[i], at_, testing::noise(bytes)));
      world_.run_for(50ms);
    }
    world_.run_for(2s);
    for (const Answer* answer : answers) EXPECT_TRUE(acknowledged(*answer));
    written_ += answers.size();
  }
  int uploads(std::size_t broker) { return brokers_[broker]->store.uploads; }
  void expect_all_readable() {
    EXPECT_EQ(values_of(records(*brokers_[0], at_)),
              std::vector<std::string>(written_, testing::noise(1'000)));
  }

  std::vector<SteeredBroker*> brokers_;
  api::PartitionRef at_;
  std::size_t written_ = 0;
};

TEST_F(PackerTest, a_zone_uploads_one_segment_per_beat) {
  start_four();
  write_for(2850ms);
  EXPECT_LE(uploads(1), 14) << "ten beats, and the first until the packer knows its neighbours";
  EXPECT_EQ(uploads(2) + uploads(3), 0);
  expect_all_readable();
}

TEST_F(PackerTest, large_flushes_are_uploaded_by_their_own_broker) {
  start_four();
  write_for(50ms, 1, 20'000);
  EXPECT_EQ((std::vector{uploads(1), uploads(2), uploads(3)}), (std::vector{1, 1, 1}));
}

TEST_F(PackerTest, brokers_without_a_zone_pack_for_nobody) {
  start_four(std::nullopt);
  write_for(50ms);
  EXPECT_EQ((std::vector{uploads(1), uploads(2), uploads(3)}), (std::vector{1, 1, 1}));
}

TEST_F(PackerTest, the_next_broker_packs_when_the_first_is_too_slow) {
  start_four();
  brokers_[1]->store.data_takes = 1500ms;
  write_for(3s, 2);
  EXPECT_LE(uploads(3), 5) << "only what was on its way to the slow packer";
  expect_all_readable();
}

TEST_F(PackerTest, a_packer_that_dies_during_its_upload_loses_nothing) {
  start_four();
  brokers_[1]->store.data_takes = 500ms;
  Answer& answer = send(*brokers_[2], at_, testing::noise(1'000));
  ++written_;
  ASSERT_TRUE(world_.run_while([&] { return uploads(1) == 0; }, 1s));
  node("a").kill();
  world_.run_for(1s);
  EXPECT_TRUE(acknowledged(answer));
  expect_all_readable();
}

TEST_F(PackerTest, a_region_that_changed_on_its_way_is_not_uploaded) {
  start_four();
  const SharedBytes sent = SharedBytes::copy_of(as_bytes("records"));
  for (const std::uint32_t error : {1u, 0u}) {
    const SegmentRegion region{.at = at_,
                               .stored_bytes = 7,
                               .raw_bytes = 7,
                               .crc32c = codec::crc32c(sent.view()) ^ error,
                               .records = 1,
                               .batches = 1};
    const auto answer =
        call(*brokers_[2], *brokers_[1], peers::Kind::pack, encode_segment({}, {region}, sent));
    EXPECT_EQ(answer.has_value(), error == 0);
    EXPECT_EQ(uploads(1), error == 0 ? 1 : 0);
  }
}

}  // namespace
}  // namespace weir::engine
