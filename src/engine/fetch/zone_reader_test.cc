#include "engine/fetch/zone_reader.h"

#include <gtest/gtest.h>

#include "codec/crc32c.h"
#include "engine/fetch/zone_reader_for_test.h"
#include "engine/limits.h"

namespace weir::engine {
namespace {

using testing::batch_of;
using ZoneReaderTest = testing::ZoneFixture;

TEST_F(ZoneReaderTest, each_zone_that_has_consumers_reads_a_segment_once) {
  add_writer();
  add_zone({"a", "b", "c", "d"});
  add_zone({"e", "f"}, "elsewhere");
  add_zone({"g", "h"}, "without consumers");
  write();
  read_all({"a", "b", "c", "d"});
  EXPECT_EQ(segment_reads(), kSegments);
  read_all({"e", "f"});
  EXPECT_EQ(segment_reads(), 2 * kSegments);
  EXPECT_EQ(metric("e", "weir_zone_received_regions_total") +
                metric("f", "weir_zone_received_regions_total"),
            std::uint64_t{kSegments * kPartitions / 2});
  for (const char* host : {"writer", "g", "h"})
    EXPECT_EQ(metric(host, "weir_zone_served_bytes_total"), 0u) << host;
}

TEST_F(ZoneReaderTest, consumers_that_come_one_after_the_other_share_the_read_too) {
  add_writer(0, {{"weir.storage.compression", "zstd"}});
  add_zone({"a", "b"});
  padding_ = 20'000;
  write();
  for (int p = 0; p < kPartitions; ++p) {
    begin_reading(p % 2 == 0 ? "a" : "b", p);
    finish_reading();
  }
  EXPECT_EQ(segment_reads(), kSegments);
  const std::uint64_t sent =
      metric("a", "weir_zone_served_bytes_total") + metric("b", "weir_zone_served_bytes_total");
  EXPECT_GT(sent, 0u);
  EXPECT_LT(sent, padding_ * kSegments * kPartitions / 10) << "regions travel compressed";
}

TEST_F(ZoneReaderTest, inline_records_cost_a_zone_one_read_of_their_entry_at_most) {
  add_writer(1u << 20);
  add_zone({"a", "b", "c"});
  write();
  for (int p = 0; p < kPartitions; ++p) {
    begin_reading(p % 2 == 0 ? "b" : "c", p);
    finish_reading();
  }
  EXPECT_EQ(metric("b", "weir_reader_loads_total") + metric("c", "weir_reader_loads_total"), 0u);
  EXPECT_LE(metric("a", "weir_reader_loads_total"), std::uint64_t{kSegments});
  EXPECT_EQ(segment_reads(), 0);
}

TEST_F(ZoneReaderTest, a_holder_reads_an_entry_that_it_has_not_kept) {
  add_writer(1u << 20);
  write();
  add_zone({"a", "b"});
  world_.run_for(6s);
  read_all({"a", "b"});
  EXPECT_EQ(metric("a", "weir_reader_loads_total"), std::uint64_t{kSegments});
  EXPECT_EQ(metric("b", "weir_reader_loads_total"), 0u);
}

TEST_F(ZoneReaderTest, the_only_broker_of_a_zone_is_its_own_holder) {
  add_writer();
  add_zone({"a"});
  write();
  read_all({"a"});
  EXPECT_EQ(segment_reads(), kSegments);
}

TEST_F(ZoneReaderTest, brokers_without_a_zone_read_each_region_from_the_store) {
  add_writer();
  add_zone({"a", "b"}, std::nullopt);
  write();
  read_all({"a", "b"});
  EXPECT_EQ(segment_reads(), kSegments * kPartitions);
}

TEST_F(ZoneReaderTest, a_lone_broker_reads_each_region_from_the_store) {
  add_writer();
  write();
  run(node("writer"), at("writer")->stop(soon("writer")));
  add_zone({"a"});
  read_all({"a"});
  EXPECT_EQ(segment_reads(), kSegments * kPartitions);
}

TEST_F(ZoneReaderTest, a_replay_does_not_touch_a_neighbour) {
  add_writer();
  add_zone({"a", "b"});
  write();
  for (std::uint64_t i = 0; i < kTailPositions; ++i)
    create_topic("writer", at("writer"), "filler" + std::to_string(i));
  world_.run_for(10s);
  read_all({"a"});
  EXPECT_EQ(segment_reads(), kSegments * kPartitions);
  EXPECT_FALSE(ask("a", "b", encode_region_question({{topic_, PartitionIndex(0)}, Offset(0), {}})));
  EXPECT_EQ(metric("b", "weir_zone_objects_read_total"), 0u);
}

TEST_F(ZoneReaderTest, what_has_left_a_small_cache_is_not_read_whole_again) {
  add_writer();
  add_zone({"a", "b"}, "here", 2u << 20);
  padding_ = 30'000;
  write();
  for (int p = 0; p < kPartitions; ++p) {
    begin_reading("a", p);
    finish_reading();
  }
  EXPECT_EQ(
      metric("a", "weir_zone_objects_read_total") + metric("b", "weir_zone_objects_read_total"),
      std::uint64_t{kSegments});
  EXPECT_GT(fallbacks("a", "refused"), 0u);
}

TEST_F(ZoneReaderTest, a_segment_above_a_quarter_of_the_cache_is_not_held) {
  add_writer();
  add_zone({"a", "b"}, "here", 1u << 20);
  padding_ = 30'000;
  write(2);
  read_all({"a", "b"});
  for (const char* host : {"a", "b"}) EXPECT_EQ(metric(host, "weir_zone_objects_read_total"), 0u);
}

TEST_F(ZoneReaderTest, a_holder_that_dies_is_replaced) {
  add_writer();
  add_zone({"a", "b", "dying"});
  write();
  for (int p = 0; p < kPartitions; ++p) begin_reading(p % 2 == 0 ? "a" : "b", p);
  world_.run_for(15ms);
  node("dying").kill();
  finish_reading();
  EXPECT_GT(fallbacks("a", "unanswered"), 0u);
  const auto whole_reads = [&] {
    return metric("a", "weir_zone_objects_read_total") +
           metric("b", "weir_zone_objects_read_total");
  };
  const std::uint64_t before = whole_reads();
  write();
  read_all({"a", "b"});
  EXPECT_EQ(segment_reads(), kSegments);
  EXPECT_EQ(whole_reads() - before, std::uint64_t{kSegments});
}

TEST_F(ZoneReaderTest, a_slow_holder_is_waited_for_once) {
  add_writer();
  add_zone({"a", "slow"});
  make_it_answer("slow", encode_region_answer, 20s);
  write();
  const MonoTime begin = node("a").loop().now();
  for (int p = 0; p < kPartitions; ++p) {
    begin_reading("a", p);
    finish_reading();
  }
  EXPECT_GT(fallbacks("a", "unanswered"), 0u);
  EXPECT_GE(node("a").loop().now() - begin, ZoneReader::kWaitMax);
  EXPECT_LT(node("a").loop().now() - begin, ZoneReader::kWaitMax + 1s);
}

TEST_F(ZoneReaderTest, wrong_answers_never_reach_a_consumer) {
  const auto flip = [](StoredRegion& region) {
    region.bytes.mutable_view()[region.bytes.size() - 10] ^= std::byte{1};
  };
  const std::vector<Change> lies = {
      [&](StoredRegion region) {
        flip(region);
        return encode_region_answer(region);
      },
      [&](StoredRegion region) {
        flip(region);
        region.known.crc32c = codec::crc32c(region.bytes.view());
        return encode_region_answer(region);
      },
      [](StoredRegion region) {
        ++region.known.at.partition.value;
        return encode_region_answer(region);
      },
      [](StoredRegion region) {
        region.known.transform = RegionTransform::zstd;
        region.known.raw_bytes = UINT32_MAX;
        return encode_region_answer(region);
      },
      [](const StoredRegion& region) { return BytesChain(region.bytes); },
      [](const StoredRegion&) { return BytesChain(); }};
  add_writer();
  add_zone({"a", "liar"});
  for (const Change& lie : lies) {
    const std::uint64_t before = fallbacks("a", "wrong");
    make_it_answer("liar", lie);
    write();
    read_all({"a"});
    EXPECT_GT(fallbacks("a", "wrong"), before) << &lie - lies.data();
  }
}

TEST_F(ZoneReaderTest, damage_in_the_store_concerns_one_partition_and_blames_no_holder) {
  add_writer();
  add_zone({"a", "b"});
  write(1);
  const std::string name = get(node("a"), store_.list("data/", ""))->objects.at(0).name;
  const SharedBytes damaged = SharedBytes::copy_of(get(node("a"), store_.get(name))->view());
  damaged.mutable_view()[kSegmentHeaderBytes] ^= std::byte{1};
  ASSERT_TRUE(get(node("a"), store_.put(name, damaged)));
  for (const char* host : {"a", "b"}) {
    int corrupt = 0;
    for (int p = 0; p < kPartitions; ++p) {
      const auto got = fetch(host, at(host), {topic_, PartitionIndex(p)}, Offset(0));
      corrupt += got.failure && got.failure->is(ErrorCode::corrupt) ? 1 : 0;
    }
    EXPECT_EQ(corrupt, 1);
    EXPECT_GT(fallbacks(host, "refused"), 0u);
    EXPECT_EQ(fallbacks(host, "wrong"), 0u);
  }
}

TEST_F(ZoneReaderTest, questions_about_no_span_are_refused_without_a_read) {
  add_writer();
  add_zone({"a", "b"});
  write(1);
  const api::PartitionRef first{topic_, PartitionIndex(0)};
  const std::vector<BytesChain> questions = {
      {},
      SharedBytes::copy_of(as_bytes("GET / HTTP/1.1\r\n\r\n")),
      encode_region_question({{TopicId(), PartitionIndex(0)}, Offset(0), {}}),
      encode_region_question({{topic_, PartitionIndex(-1)}, Offset(0), {}}),
      encode_region_question({{topic_, PartitionIndex(INT32_MAX)}, Offset(0), {}}),
      encode_region_question({first, Offset(INT64_MIN), {}}),
      encode_region_question({first, Offset(INT64_MAX), Position(UINT64_MAX)})};
  for (const BytesChain& question : questions) {
    const auto answer = ask("a", "b", question);
    ASSERT_FALSE(answer);
    EXPECT_TRUE(answer.error().is(ErrorCode::precondition)) << answer.error().message;
  }
  EXPECT_EQ(segment_reads(), 0);
  EXPECT_TRUE(ask("a", "b", encode_region_question({first, Offset(0), {}})));
}

TEST_F(ZoneReaderTest, a_holder_that_is_behind_catches_up) {
  add_writer();
  add_zone({"a", "b"});
  write(1);
  // This broker has no links, so it tells nobody of its entry.
  Options options = testing::quick_options("silent");
  options.inline_bytes = 0;
  add("silent", options);
  const api::PartitionRef first{topic_, PartitionIndex(0)};
  ASSERT_TRUE(produce("silent", at("silent"), batch_of(first, {"late"})).ok());
  ASSERT_EQ(at("b")->catalog().partition(first)->end, Offset(1));
  EXPECT_TRUE(ask("a", "b", encode_region_question({first, Offset(1), Position(1'000)})));
}

}  // namespace
}  // namespace weir::engine
