#include "broker/config/effective_topic_configs.h"

#include <gtest/gtest.h>

#include <utility>

#include "api/topic_settings.h"
#include "broker/testing/fake_catalog.h"
#include "record/limits.h"

namespace weir::broker::config {
namespace {

class Settings : public ::testing::Test {
 protected:
  api::TopicSettings parse(api::ConfigMap own) {
    return api::parse_topic_settings(configs, catalog, {.configs = std::move(own)});
  }
  const api::TopicSettings& cached(TopicId id) {
    return cache.of(configs, catalog, *catalog.find(id));
  }

  testing::FakeCatalog catalog;
  StaticValues given;
  EffectiveTopicConfigs configs{given, NodeId(1)};
  api::TopicSettingsCache cache;
};

TEST_F(Settings, start_from_the_defaults_of_the_config_tables) {
  EXPECT_EQ(parse({}), api::TopicSettings());
}

TEST_F(Settings, keep_their_default_where_a_number_does_not_parse) {
  const api::TopicInfo topic{.configs = {{"retention.bytes", "7"}, {"retention.ms", "1 day"}}};
  EXPECT_EQ(api::parse_topic_settings(api::OwnTopicConfigs(), catalog, topic),
            api::TopicSettings{.retention_bytes = 7});
}

TEST_F(Settings, of_one_broker_count_there_but_not_for_maintenance) {
  const TopicId id = catalog.add_topic("t", 1);
  EXPECT_EQ(cached(id).retention_bytes, -1);
  catalog.change_broker_config(NodeId(1), "log.retention.bytes", "5");
  EXPECT_EQ(cached(id).retention_bytes, 5);
  const EffectiveTopicConfigs shared(given);
  EXPECT_EQ(api::parse_topic_settings(shared, catalog, *catalog.find(id)).retention_bytes, -1);
}

TEST_F(Settings, are_parsed_again_only_when_something_changed) {
  const TopicId id = catalog.add_topic("t", 1);
  EXPECT_EQ(cached(id).batch_bytes_max, 1'048'588u);
  catalog.find(id)->configs = {{"max.message.bytes", "9"}};
  EXPECT_EQ(cached(id).batch_bytes_max, 1'048'588u) << "same version";
  ++catalog.find(id)->config_version;
  EXPECT_EQ(cached(id).batch_bytes_max, 9u);
  catalog.find(id)->configs.clear();
  ++catalog.find(id)->config_version;
  catalog.change_broker_config(NodeId(-1), "message.max.bytes", "11");
  EXPECT_EQ(cached(id).batch_bytes_max, 11u);
}

TEST_F(Settings, of_each_kind_are_parsed) {
  api::TopicSettings plain = parse({});
  EXPECT_FALSE(plain.compact || plain.log_append_time || plain.codec);
  EXPECT_TRUE(plain.remove_old);
  api::TopicSettings other = parse({{"cleanup.policy", "compact"},
                                    {"compression.type", "zstd"},
                                    {"compression.zstd.level", "7"},
                                    {"message.timestamp.type", "LogAppendTime"}});
  EXPECT_TRUE(other.compact && other.log_append_time);
  EXPECT_FALSE(other.remove_old);
  EXPECT_EQ(other.codec, codec::Codec::zstd);
  EXPECT_EQ(other.codec_level, 7);
}

TEST_F(Settings, no_setting_admits_more_decompressed_bytes_than_compaction_reads) {
  EXPECT_EQ(parse({{"max.decompressed.message.bytes", "2000000000"}}).records_bytes_max,
            record::limits::records_bytes_max);
}

}  // namespace
}  // namespace weir::broker::config
