// Sets of partitions as groups use them: what a member shall have, what it has, what it gives up.
//
// Sorted flat vectors without repetition: groups are compared, hashed and written to snapshots, so
// the order must be the same everywhere, and most sets have a handful of partitions. They are plain
// values.
//
// Tests: consumer_groups_test.cc and random_groups_test.cc.
#pragma once

#include <cstdint>
#include <vector>

#include "api/catalog.h"
#include "base/hash.h"
#include "state/unit.h"

namespace weir::state {

/// A partition that a member holds, and the member epoch at which it was given to it (commits of
/// older epochs are refused for this partition alone).
struct HeldPartition {
  api::PartitionRef at;
  std::int32_t epoch = 0;

  friend bool operator==(const HeldPartition&, const HeldPartition&) = default;
};
/// A list of held partitions is sorted and has no duplicates.
using HeldList = std::vector<HeldPartition>;

/// Finds a partition in the list, or returns null.
const HeldPartition* find_held(const HeldList& list, const api::PartitionRef& at);
bool contains(const api::PartitionList& list, const api::PartitionRef& at);
/// Sorts the list and removes duplicates.
void normalise(api::PartitionList& list);
/// Merges two lists that have nothing in common.
HeldList merged(const HeldList& a, const HeldList& b);
/// Whether every partition of `list` is held.
bool all_held(const api::PartitionList& list, const HeldList& held);
bool any_held(const api::PartitionList& list, const HeldList& held);

Hash128 hash_of(const api::PartitionList& list, UnitKind kind);
Hash128 hash_of(const HeldList& list, UnitKind kind);

}  // namespace weir::state
