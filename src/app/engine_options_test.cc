#include "app/engine_options.h"

#include <gtest/gtest.h>

namespace weir::app {
namespace {

using objstore::StoreKind;

BrokerOptions on(std::string store, std::optional<std::string> log = std::nullopt) {
  BrokerOptions options;
  options.store_url = std::move(store);
  options.log_url = std::move(log);
  options.segment_bytes_target = 8u << 20;
  return options;
}

engine::Options told(const BrokerOptions& options) { return engine_options(options, "test"); }

TEST(EngineOptionsTest, knows_stores_by_their_urls) {
  EXPECT_EQ(kind_of("file:///tmp/x"), StoreKind::local);
  EXPECT_EQ(kind_of("memory://"), StoreKind::local);
  EXPECT_EQ(kind_of("s3://bucket/prefix?region=r"), StoreKind::s3);
  EXPECT_EQ(kind_of("s3://a--use1-az4--x-s3"), StoreKind::s3_express);
  EXPECT_EQ(kind_of("s3://a--use1-az4--x-s3/p?region=r"), StoreKind::s3_express);
  EXPECT_EQ(kind_of("s3://bucket/a--use1-az4--x-s3"), StoreKind::s3);
  EXPECT_EQ(kind_of("gs://bucket"), StoreKind::gcs);
}

TEST(EngineOptionsTest, inline_flushes_are_no_larger_than_a_command_can_be) {
  BrokerOptions options = on("memory://");
  options.inline_bytes_max = 64u << 20;
  EXPECT_EQ(told(options).inline_bytes, 15u << 20);
}

TEST(EngineOptionsTest, producers_expire_as_kafkas_option_says) {
  EXPECT_EQ(maintenance_options(on("memory://"), {{"producer.id.expiration.ms", "5000"}}, 1u << 30)
                .producer_expiration,
            5s);
}

TEST(EngineOptionsTest, transactional_ids_expire_as_kafkas_options_say) {
  const engine::MaintenanceOptions out =
      maintenance_options(on("memory://"),
                          {{"transactional.id.expiration.ms", "5000"},
                           {"transaction.remove.expired.transaction.cleanup.interval.ms", "2000"}},
                          1u << 30);
  EXPECT_EQ(out.transactional_id_expiration, 5s);
  EXPECT_EQ(out.transactional_id_expiration_check, 2s);
}

TEST(EngineOptionsTest, directories_are_fast_and_free) {
  engine::Options out = told(on("file:///tmp/x"));
  EXPECT_EQ(out.flush_interval_min, 0ms);
  EXPECT_EQ(out.flush_interval_max, 5ms);
  EXPECT_EQ(out.inline_bytes, 1u << 20);
  EXPECT_FALSE(out.beat.on);
  EXPECT_GE(maintenance_options(on("file:///tmp/x"), {}, 1u << 30).requests_per_second, 50'000u)
      << "a merge reads every flush";
  EXPECT_EQ(out.session_timeout, 9s);
}

TEST(EngineOptionsTest, stores_that_charge_get_a_beat) {
  for (const char* url : {"s3://bucket", "gs://bucket"}) {
    engine::Options out = told(on(url));
    EXPECT_EQ(out.flush_interval_min, 150ms);
    EXPECT_EQ(out.flush_interval_max, 500ms);
    EXPECT_EQ(out.inline_bytes, 640u << 10);
    EXPECT_TRUE(out.beat.on && out.beat.entries_cost);
  }
  engine::Options express = told(on("s3://bucket", "s3://a--use1-az4--x-s3"));
  EXPECT_EQ(express.inline_bytes, 1u << 20);
  EXPECT_EQ(express.beat.inline_length, 50ms);
  engine::Options local_log = told(on("s3://bucket", "file:///tmp/log"));
  EXPECT_EQ(local_log.inline_bytes, 1u << 20);
  EXPECT_FALSE(local_log.beat.entries_cost);
  EXPECT_EQ(local_log.session_timeout, 9s);
}

TEST(EngineOptionsTest, merges_and_compaction_share_a_fifth_of_the_memory) {
  for (std::uint64_t memory = 64u << 20; memory < 1ull << 36; memory *= 2) {
    const engine::MaintenanceOptions out = maintenance_options(on("s3://bucket"), {}, memory);
    EXPECT_LE(out.merge_pass_bytes + out.compaction_memory_bytes + 3 * out.compaction_piece_bytes,
              memory / 5);
  }
}

TEST(EngineOptionsTest, with_enough_memory_a_pass_fills_eight_merged_segments) {
  const engine::MaintenanceOptions out = maintenance_options(on("s3://bucket"), {}, 4ull << 30);
  EXPECT_EQ(out.merge_segment_bytes, 64u << 20);
  EXPECT_EQ(out.merge_pass_bytes, 8 * out.merge_segment_bytes);
  EXPECT_EQ(out.merge_borrow_bytes, 0u);
  EXPECT_EQ(maintenance_options(on("file:///tmp/x"), {}, 4ull << 30).merge_pass_bytes, 128u << 20);
}

TEST(EngineOptionsTest, no_grace_is_shorter_than_what_other_brokers_rely_on) {
  BrokerOptions options = on("s3://bucket");
  options.log_grace = 24h;
  const Duration trusted = maintenance_options(options, {}, 1u << 30).log_grace_trusted;
  for (std::optional<Duration> grace : {std::optional<Duration>(1s), std::optional<Duration>()}) {
    options.log_grace = grace;
    EXPECT_GE(maintenance_options(options, {}, 1u << 30).log_grace, trusted);
  }
  EXPECT_EQ(maintenance_options(options, {}, 1u << 30).log_grace_trusted, 0s);
}

TEST(EngineOptionsTest, what_was_set_counts_more_than_the_store) {
  BrokerOptions options = on("s3://bucket");
  options.flush_interval_max = 100ms;
  options.request_budget = 2;
  options.inline_bytes_max = 0;
  options.kafka.push_back({"broker.session.timeout.ms", "9000", "--set"});
  engine::Options out = told(options);
  EXPECT_EQ(out.flush_interval_min, 100ms) << "no longer than the longest";
  EXPECT_EQ(out.flush_interval_max, 100ms);
  EXPECT_EQ(out.beat.requests_per_second, 2);
  EXPECT_EQ(engine::beat_length_max(out), 5s) << "a budget that was asked for is kept";
  EXPECT_EQ(out.inline_bytes, 0u);
  EXPECT_EQ(out.session_timeout, 9s);
}

}  // namespace
}  // namespace weir::app
