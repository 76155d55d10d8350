// OffsetApi: the committed offsets of groups of every kind, as `broker` sees them.
//
// Any broker serves any group. Tests: engine/groups/committed_offsets_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "api/groups.h"
#include "api/outcome.h"
#include "base/result.h"
#include "base/time.h"
#include "rt/task.h"

namespace weir::api {

struct OffsetToCommit {
  PartitionRef at;
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
  std::string metadata;
};

struct CommittedOffset {
  PartitionRef at;
  /// The offset is -1 if none was committed.
  std::int64_t offset = -1;
  std::int32_t leader_epoch = -1;
  std::string metadata;
  /// A transaction that has not ended holds a newer one.
  bool unstable = false;
};

struct FetchedOffsets : Outcome {
  std::vector<CommittedOffset> offsets;
};

struct OffsetsQuery {
  std::string group;
  /// A consumer group checks member and epoch, which OffsetFetch carries from version 9 on.
  std::optional<std::string> member;
  std::int32_t member_epoch = -1;
  /// Without a list of partitions, all offsets of the group are read.
  std::optional<std::vector<PartitionRef>> partitions;
};

class OffsetApi {
 public:
  virtual ~OffsetApi() = default;

  /// Commits all offsets together and returns one outcome for each. The outcomes differ only where
  /// a partition is unknown.
  virtual rt::Task<std::vector<Outcome>> commit_offsets(MemberId from,
                                                        std::vector<OffsetToCommit> offsets,
                                                        MonoTime deadline) = 0;
  /// An engine that shares offsets with programs that do not write its log learns here what they
  /// have committed. Errors: timed_out, unavailable.
  virtual rt::Task<Result<void>> refresh_offsets(OffsetsQuery, MonoTime) {
    co_return Result<void>{};
  }
  /// Reads the offsets as this broker knows them. The caller must have run a barrier and
  /// `refresh_offsets`, because a stale offset makes a consumer read records twice.
  virtual FetchedOffsets read_offsets(const OffsetsQuery& query) const = 0;
  /// Estimates the memory that `read_offsets` and its answer take, without building them.
  virtual std::size_t offsets_bytes(const OffsetsQuery& query) const = 0;
  virtual rt::Task<std::vector<Outcome>> delete_offsets(std::string group,
                                                        std::vector<PartitionRef> partitions,
                                                        MonoTime deadline) = 0;
};

}  // namespace weir::api
