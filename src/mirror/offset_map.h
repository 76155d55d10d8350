// OffsetMap: which offset of the target holds the record from which offset of the source.
//
// The source has gaps where records were compacted or aborted and where transactions ended. So the
// map is a list of runs, which rise in both offsets. When the list is too long it is thinned, and
// a translation into what was forgotten then comes out too early, never too late.
//
// Tests: offset_map_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/ids.h"

namespace weir::mirror {

/// Records that follow each other without a gap, in the source and in the target.
struct Run {
  Offset source;
  Offset target;
  std::int64_t count = 0;
  /// Runs between this one and the one before it were forgotten.
  bool follows_hole = false;

  Offset source_end() const { return Offset(source.value + count); }
  Offset target_end() const { return Offset(target.value + count); }
  friend bool operator==(const Run&, const Run&) = default;
};

struct Translation {
  Offset offset;
  bool exact = true;

  friend bool operator==(const Translation&, const Translation&) = default;
};

class OffsetMap {
 public:
  const std::vector<Run>& runs() const { return runs_; }
  bool empty() const { return runs_.empty(); }

  /// Whether the run lies behind all others in both offsets, which `append` requires.
  bool accepts(const Run& run) const;
  void append(const Run& run);
  /// Forgets the records at this offset of the target and behind it.
  void cut(Offset target);
  /// Returns the runs from this offset of the target on.
  std::vector<Run> from(Offset target) const;
  /// Whether no offset of the target has one record here and another in `plan`, which is dense in
  /// the target.
  bool agrees_with(std::span<const Run> plan) const;

  /// Returns where a reader of the target goes on who has read the source up to, but not including,
  /// `source`. There is no answer if the map is empty.
  std::optional<Translation> translate(Offset source) const;
  /// Returns the source offset behind the last record that lies before `target`, if there is one.
  std::optional<Offset> source_before(Offset target) const;
  /// Returns the map of the way back.
  OffsetMap inverse() const;

  /// Forgets every second run of the older half, but none that reaches beyond `settled` in the
  /// target, and none that the translation of a source offset in `pins` needs.
  void thin(Offset settled, std::span<const Offset> pins);

 private:
  /// Counts the runs that begin before this offset.
  std::size_t count_before(Offset Run::* side, Offset offset) const;

  std::vector<Run> runs_;
};

}  // namespace weir::mirror
