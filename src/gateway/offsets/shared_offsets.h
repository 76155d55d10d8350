// SharedOffsets: committed offsets that old gateways and weir can both read and write.
//
// A commit is folded, then written to the bucket, then answered. What weir writes there names the
// id of its topic. If the newest value of a key names a topic of the state, the state answers. Any
// other value is the answer itself: an old gateway has written it since, or the state has lost the
// topic. This takes no clock and no import.
//
// Group and topic may both contain dots, so a key that is found by listing may have several
// readings. It belongs to the topic that its value names, or else to the shortest topic, since old
// gateways have none with dots. Tests: gateway/offsets_test.cc.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "api/group_directory.h"
#include "api/offsets.h"
#include "base/log.h"
#include "gateway/offsets/offsets_bucket.h"

namespace weir::engine {
class ClusterCore;
}

namespace weir::gateway {

class SharedOffsets final : public api::OffsetApi, public api::GroupDirectoryApi {
 public:
  /// All of them outlive the SharedOffsets.
  struct Parts {
    rt::Loop& loop;
    engine::ClusterCore& core;
    OffsetsBucket& bucket;
    Logger& logger;
  };
  explicit SharedOffsets(Parts parts) : parts_(parts) {}

  rt::Task<std::vector<api::Outcome>> commit_offsets(api::MemberId from,
                                                     std::vector<api::OffsetToCommit> offsets,
                                                     MonoTime deadline) override;
  rt::Task<Result<void>> refresh_offsets(api::OffsetsQuery query, MonoTime deadline) override;
  api::FetchedOffsets read_offsets(const api::OffsetsQuery& query) const override;
  std::size_t offsets_bytes(const api::OffsetsQuery& query) const override;
  rt::Task<std::vector<api::Outcome>> delete_offsets(std::string group,
                                                     std::vector<api::PartitionRef> partitions,
                                                     MonoTime deadline) override;

  /// To these three, a group that has offsets only in the bucket is an empty group.
  rt::Task<std::vector<api::Outcome>> delete_groups(std::vector<std::string> groups,
                                                    MonoTime deadline) override;
  rt::Task<std::vector<api::DescribedGroup>> describe_groups(std::vector<std::string> groups,
                                                             MonoTime deadline) override;
  rt::Task<Result<std::vector<api::GroupListing>>> list_groups(MonoTime deadline) override;

  /// Deletes the keys of these topics, whether or not the state still has them.
  rt::Task<Result<void>> forget_topics(std::set<std::string> topics, MonoTime deadline);

 private:
  struct Reading {
    std::string group;
    std::string topic;
    /// The topic's id is nil if the state lacks it.
    api::PartitionRef at;
  };
  struct Item {
    std::string key;
    /// There is at least one, and the key belongs to the first.
    std::vector<Reading> readings;
    BucketValue value = {};
  };
  using Items = std::vector<Item>;
  /// What the bucket last said of a group, where it overrules the state. -1 stands for a deletion.
  struct Overrides {
    std::map<api::PartitionRef, std::int64_t> offsets;
    MonoTime refreshed;
  };
  struct Search {
    /// Only the keys that begin with this group are listed, unless it is empty.
    std::string group;
    /// A key is read if this accepts one of its readings.
    std::function<bool(const Reading&)> wanted;
    /// These count as topics, beside those of the state.
    std::set<std::string> gone = {};
  };

  /// Returns nothing if the partition is unknown or its key is not valid.
  std::optional<Item> item_of(const std::string& group, api::PartitionRef at) const;
  std::vector<Reading> readings_of(std::string_view key, const std::set<std::string>& gone) const;
  rt::Task<Result<Items>> read(Items items, MonoTime deadline);
  rt::Task<Result<Items>> find(Search search, MonoTime deadline);
  /// Returns the keys that belong to a group and have an offset.
  rt::Task<Result<Items>> find_group(std::string group, MonoTime deadline);
  rt::Task<Result<void>> write(Items items, MonoTime deadline);
  rt::Task<Result<void>> erase(Items items, MonoTime deadline);
  bool overrules(const BucketValue& value) const;
  bool any_overrules(const Items& items) const;
  void warn(std::string_view event, std::initializer_list<LogField> fields);
  std::unexpected<Error> bucket_failed(const Error& error);

  Parts parts_;
  std::map<std::string, Overrides> overrides_;
  MonoTime sweep_due_;
  /// No warning of a kind is logged before its time here.
  std::map<std::string_view, MonoTime> quiet_until_;
};

}  // namespace weir::gateway
