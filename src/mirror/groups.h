// Groups: commits the offsets of the source's groups on the target, translated.
//
// A group with members on the target is left alone. An offset is moved back only if the mirror has
// committed it, so a group that has moved is safe even while it has no members. The copy outlives
// this.
//
// Tests: mirror_test.cc.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "mirror/copy.h"

namespace weir::mirror {

/// The metadata of an offset that the mirror has committed, unless the source had some.
inline constexpr std::string_view kCommitMark = "weir-mirror";

class Groups {
 public:
  explicit Groups(Copy& copy) : copy_(copy) {}

  /// Also sets `Partition::pins`. Passing faults go to the copy.
  rt::Task<void> refresh();
  /// These groups have offsets in copied topics.
  const std::set<std::string>& names() const { return names_; }
  std::size_t failures() const { return failures_; }

  struct Commit {
    Offset offset;
    std::string metadata;
  };
  using Commits = std::map<client::TopicPartition, Commit>;

 private:
  rt::Task<Result<std::set<std::string>>> list();
  /// Tells of each name or pattern of the selection that has brought no offsets.
  void note_unmatched();
  rt::Task<void> work_off(std::set<std::string>& left);
  rt::Task<Result<void>> follow(std::string group);
  Commits translate(const std::string& group, const Commits& ours);
  rt::Task<Result<bool>> commit(std::string group, Commits commits);

  Copy& copy_;
  std::set<std::string> names_;
  std::map<Partition*, std::vector<Offset>> pins_;
  std::size_t followed_ = 0;
  std::size_t failures_ = 0;
};

}  // namespace weir::mirror
