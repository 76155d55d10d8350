// Explain: why each object of a bucket is kept or may be deleted (`weir gc --dry-run`).
//
// A data object may go when a folded state has it unreferenced and it was born below the folded
// horizon. This file applies the rules to every object; brokers add their own delays.
// Tested in audit_test.cc.
#pragma once

#include <string>
#include <vector>

#include "engine/audit/auditor.h"

namespace weir::engine::audit {

enum class Fate : std::uint8_t {
  kept,       // needed
  waits,      // garbage, or perhaps so, and not to be deleted yet
  deletable,  // a broker may delete it now
  untouched,  // nothing of ours
};
std::string_view to_string(Fate fate);

struct Explanation {
  std::string object;
  std::uint64_t bytes = 0;
  ObjectKind kind = ObjectKind::foreign;
  Fate fate = Fate::kept;
  /// "referenced", "awaiting_deletion", "orphan", "kept", "old", "below_floor", …; one word for
  /// programs.
  std::string reason;
  std::string sentence;
};

/// Explains all listed objects, in the order of their names. The walk must be complete.
std::vector<Explanation> explain(const Inventory& inventory, const LogWalk& walk,
                                 const References& references);

}  // namespace weir::engine::audit
