// Ledger: the one place where the state changes.
//
// `edit` is the choke point: it shows the unit to a running snapshot before the change,
// takes the unit's old hash out of the digest and puts the new one in, and notes changed
// partitions. A unit that does not exist yet, or no more, is not `live()` and has no hash, so
// creating and removing are edits as well.
//
// Tests: fold_test.cc and snapshot/snapshot_test.cc.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "api/catalog.h"
#include "base/hash.h"
#include "state/limits.h"
#include "state/partitions/partition.h"
#include "state/state.h"
#include "state/unit.h"

namespace weir::state {

class Topic;
class Producer;
class Sequences;
class Segment;
class InlineUnit;
class Broker;
class BrokerConfigs;
class ResourceConfigs;
class Group;
class GroupMember;
class GroupOffset;
class Meta;
class LogClock;
class DigestVotes;
class ResumePoints;
class SecurityUnit;
struct TransactionalId;
struct OpenPartitionRow;
struct PendingOffset;
struct AbortedRow;
template <class Values>
class Row;

/// A running snapshot. It is shown each unit before every change, and may not change the state.
class SnapshotSink {
 public:
  virtual ~SnapshotSink() = default;
  virtual void before_change(Topic& unit) = 0;
  virtual void before_change(Partition& unit) = 0;
  virtual void before_change(Producer& unit) = 0;
  virtual void before_change(Sequences& unit) = 0;
  virtual void before_change(Segment& unit) = 0;
  virtual void before_change(InlineUnit& unit) = 0;
  virtual void before_change(Group& unit) = 0;
  virtual void before_change(GroupMember& unit) = 0;
  virtual void before_change(GroupOffset& unit) = 0;
  virtual void before_change(Row<TransactionalId>& unit) = 0;
  virtual void before_change(Row<OpenPartitionRow>& unit) = 0;
  virtual void before_change(Row<PendingOffset>& unit) = 0;
  virtual void before_change(Row<AbortedRow>& unit) = 0;
  // These units are few and small, so a snapshot writes them when it begins.
  void before_change(Broker&) {}
  void before_change(BrokerConfigs&) {}
  void before_change(ResourceConfigs&) {}
  void before_change(Meta&) {}
  void before_change(LogClock&) {}
  void before_change(DigestVotes&) {}
  void before_change(ResumePoints&) {}
  void before_change(SecurityUnit&) {}
};

class Ledger {
 public:
  template <class Unit, class Change>
  void edit(Unit&& unit, Change&& change) {
    if (sink_ != nullptr) sink_->before_change(unit);
    digest_ -= unit.hash();
    change(unit, EditKey());
    digest_ += unit.hash();
    note_changed(unit);
  }
  /// These list changed groups and signs of life by name, for the engine's timers.
  void note_group(std::string_view id) {
    if (changed_groups_.all) return;
    if (changed_groups_.groups.size() == kChangedGroupsMax) {
      changed_groups_ = {.all = true, .groups = {}, .signs = {}};
      return;
    }
    changed_groups_.groups.emplace_back(id);
  }
  void note_sign(std::string_view group, std::string_view member) {
    if (changed_groups_.all) return;
    if (changed_groups_.signs.size() == kChangedGroupsMax) {
      changed_groups_ = {.all = true, .groups = {}, .signs = {}};
      return;
    }
    changed_groups_.signs.emplace_back(group, member);
  }
  /// Numbers the present list of changed groups, so that a unit can remember that it is on it.
  std::uint32_t groups_round() const { return groups_round_; }
  ChangedGroups take_changed_groups() {
    ++groups_round_;
    return std::exchange(changed_groups_, {});
  }

  const Hash128& digest() const { return digest_; }

  /// Attaches a running snapshot, or detaches it if given null. Only one may run at a time.
  void set_sink(SnapshotSink* sink) {
    ENSURE(sink == nullptr || sink_ == nullptr);
    sink_ = sink;
  }
  /// Number of the running or last snapshot.
  std::uint32_t snapshot = 0;

  /// Reports every partition and group as changed, as is needed after loading a snapshot.
  void set_all_changed() {
    changed_ = {.all = true, .partitions = {}};
    changed_groups_ = {.all = true, .groups = {}, .signs = {}};
  }
  ChangedPartitions take_changed_partitions() {
    ++changed_round_;
    return std::exchange(changed_, {});
  }

 private:
  template <class Unit>
  void note_changed(Unit&) {}
  void note_changed(Partition& partition) {
    if (partition.changed_round == changed_round_ || changed_.all) return;
    if (changed_.partitions.size() == kChangedPartitionsMax) {
      changed_.all = true;
      changed_.partitions.clear();
      return;
    }
    partition.changed_round = changed_round_;
    changed_.partitions.push_back(partition.ref());
  }

  Hash128 digest_;
  SnapshotSink* sink_ = nullptr;
  /// Number of the list below; a partition that is on it holds the same number.
  std::uint32_t changed_round_ = 1;
  ChangedPartitions changed_;
  std::uint32_t groups_round_ = 1;
  ChangedGroups changed_groups_;
};

}  // namespace weir::state
