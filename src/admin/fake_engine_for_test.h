// An engine that knows where it stands, its topics and its offsets. Pages must ask nothing else.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "api/engine.h"
#include "api/group_directory.h"
#include "api/offsets.h"

namespace weir::admin {

class FakeCatalog final : public api::Catalog {
 public:
  const std::string& cluster_id() const override { return id; }
  const api::TopicInfo* topic(std::string_view name) const override {
    const auto found = topics.find(name);
    return found == topics.end() ? nullptr : &found->second;
  }
  const api::TopicInfo* topic(TopicId wanted) const override {
    const auto found = names.find(wanted);
    return found == names.end() ? nullptr : topic(found->second);
  }
  std::optional<api::PartitionInfo> partition(api::PartitionRef at) const override {
    if (!current.contains(at)) return {};
    return api::PartitionInfo{
        .start = Offset(2), .end = Offset(10), .last_stable = Offset(10), .bytes = 800};
  }
  std::vector<api::ProducerInfo> producers(api::PartitionRef) const override { return {}; }
  std::size_t topic_count() const override { return topics.size(); }
  void visit_topics(std::string_view from,
                    const std::function<bool(const api::TopicInfo&)>& visit) const override {
    auto at = topics.lower_bound(from);
    while (at != topics.end() && visit(at->second)) ++at;
  }
  const std::vector<api::BrokerInfo>& brokers() const override { return live; }
  LeaderEpoch placement_epoch() const override { return LeaderEpoch(5); }
  const api::ConfigMap& broker_configs(NodeId) const override { return configs; }
  std::int32_t broker_config_version(NodeId) const override { return 0; }
  const api::ConfigMap& resource_configs(api::ConfigResource, std::string_view) const override {
    return configs;
  }
  std::int32_t resource_config_version(api::ConfigResource, std::string_view) const override {
    return 0;
  }
  std::int32_t resources_version() const override { return 0; }
  void visit_resources(
      api::ConfigResource,
      const std::function<void(const std::string&, const api::ConfigMap&)>&) const override {}

  TopicId add(const std::string& name, std::int32_t partitions) {
    TopicId fresh;
    fresh.bytes = {1, static_cast<std::uint8_t>(names.size() >> 8),
                   static_cast<std::uint8_t>(names.size())};
    topics[name] = {.id = fresh, .name = name, .partitions = partitions};
    names[fresh] = name;
    return fresh;
  }

  std::map<std::string, api::TopicInfo, std::less<>> topics;
  std::map<TopicId, std::string> names;
  /// As on a gateway, a partition is known only once a barrier has named it.
  std::set<api::PartitionRef> current;
  std::string id = "weir-\"x\"";
  std::vector<api::BrokerInfo> live{
      {.node_id = NodeId(1), .zone = "z1", .endpoints = {{"PLAINTEXT", "plaintext", "h", 9092}}}};
  api::ConfigMap configs;
};

/// As on a gateway, the offsets of a group are known only once they were refreshed.
class FakeGroups final : public api::GroupDirectoryApi, public api::OffsetApi {
 public:
  rt::Task<Result<std::vector<api::GroupListing>>> list_groups(MonoTime) override {
    std::vector<api::GroupListing> all;
    all.reserve(committed.size());
    for (const auto& group : committed) all.push_back({.group = group.first, .state = "Empty"});
    std::ranges::reverse(all);
    co_return all;
  }
  rt::Task<Result<void>> refresh_offsets(api::OffsetsQuery query, MonoTime) override {
    refreshed_.insert(query.group);
    co_return Result<void>();
  }
  api::FetchedOffsets read_offsets(const api::OffsetsQuery& query) const override {
    api::FetchedOffsets out;
    if (refreshed_.contains(query.group)) out.offsets = committed.at(query.group);
    return out;
  }
  std::size_t offsets_bytes(const api::OffsetsQuery& query) const override {
    return query.group == huge ? SIZE_MAX : 0;
  }
  rt::Task<std::vector<api::Outcome>> delete_groups(std::vector<std::string>, MonoTime) override {
    ensure_failed("pages change nothing", __FILE__, __LINE__);
  }
  rt::Task<std::vector<api::DescribedGroup>> describe_groups(std::vector<std::string>,
                                                             MonoTime) override {
    ensure_failed("nobody asks for members here", __FILE__, __LINE__);
  }
  rt::Task<std::vector<api::Outcome>> commit_offsets(api::MemberId,
                                                     std::vector<api::OffsetToCommit>,
                                                     MonoTime) override {
    ensure_failed("pages change nothing", __FILE__, __LINE__);
  }
  rt::Task<std::vector<api::Outcome>> delete_offsets(std::string, std::vector<api::PartitionRef>,
                                                     MonoTime) override {
    ensure_failed("pages change nothing", __FILE__, __LINE__);
  }

  std::map<std::string, std::vector<api::CommittedOffset>> committed;
  std::optional<std::string> huge;

 private:
  std::set<std::string> refreshed_;
};

class FakeEngine final : public api::Engine {
 public:
  explicit FakeEngine(rt::Loop& loop) : loop_(loop) {}
  rt::Loop& loop() override { return loop_; }
  const api::Catalog& catalog() const override { return state; }
  api::Status status() const override {
    EXPECT_TRUE(loop_.is_current()) << "engine state is read on the engine's loop";
    return now;
  }
  std::optional<std::string> not_ready_reason() const override { return not_ready; }
  Position folded() const override { return Position(41); }
  FeatureLevel feature_level() const override { return FeatureLevel(1); }
  NodeId node_id() const override { return NodeId(1); }
  rt::Task<Result<void>> barrier(MonoTime, std::vector<api::NamedTopic> about) override {
    EXPECT_TRUE(loop_.is_current());
    if (not_ready) co_return fail(ErrorCode::unavailable, *not_ready);
    for (const api::NamedTopic& topic : about)
      for (const std::int32_t index : topic.partitions)
        state.current.insert({topic.id, PartitionIndex(index)});
    co_return Result<void>();
  }
  rt::Task<std::vector<api::ProduceOutcome>> produce(std::vector<api::ProduceItem>,
                                                     MonoTime) override {
    co_return std::vector<api::ProduceOutcome>();
  }
  rt::Task<std::vector<api::FetchedPartition>> fetch(std::vector<api::FetchItem>, api::FetchOptions,
                                                     const bool*) override {
    co_return std::vector<api::FetchedPartition>();
  }
  void wake_parked() override {}
  rt::Task<std::vector<api::TimestampAnswer>> find_timestamps(std::vector<api::TimestampQuery>,
                                                              MonoTime) override {
    co_return std::vector<api::TimestampAnswer>();
  }
  rt::Task<std::vector<api::CreateTopicOutcome>> create_topics(std::vector<api::NewTopic>,
                                                               MonoTime) override {
    co_return std::vector<api::CreateTopicOutcome>();
  }
  rt::Task<std::vector<api::Outcome>> delete_topics(std::vector<TopicId>, MonoTime) override {
    co_return std::vector<api::Outcome>();
  }
  rt::Task<std::vector<api::Outcome>> create_partitions(std::vector<api::GrowTopic>,
                                                        MonoTime) override {
    co_return std::vector<api::Outcome>();
  }
  rt::Task<std::vector<api::Outcome>> alter_configs(std::vector<api::AlterConfig>,
                                                    MonoTime) override {
    co_return std::vector<api::Outcome>();
  }
  rt::Task<std::vector<api::DeleteRecordsOutcome>> delete_records(
      std::vector<api::DeleteRecordsItem>, MonoTime) override {
    co_return std::vector<api::DeleteRecordsOutcome>();
  }
  rt::Task<api::Outcome> raise_feature_level(FeatureLevel, MonoTime) override {
    co_return api::Outcome();
  }
  rt::Task<api::Outcome> expire_broker(NodeId, MonoTime) override { co_return api::Outcome(); }
  rt::Task<Result<ProducerId>> new_producer_id(MonoTime) override { co_return ProducerId(1); }
  api::ConsumerGroupApi& consumer_groups() override {
    ensure_failed("nobody asks for groups here", __FILE__, __LINE__);
  }
  api::OffsetApi& offsets() override { return directory; }
  api::GroupDirectoryApi& group_directory() override { return directory; }
  api::SecurityApi& security() override {
    ensure_failed("nobody asks for users here", __FILE__, __LINE__);
  }
  api::GroupApi& groups() override {
    ensure_failed("nobody asks for groups here", __FILE__, __LINE__);
  }

  FakeCatalog state;
  FakeGroups directory;
  api::Status now;
  std::optional<std::string> not_ready;

 private:
  rt::Loop& loop_;
};

}  // namespace weir::admin
