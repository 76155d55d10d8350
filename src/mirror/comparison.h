// Comparison: finds what two copies of a partition differ in, as their records come. It is pure.
//
// Records are matched by content, since offsets may differ. One that has no partner yet waits. The
// side that is less far ahead of the last match is read next, so few records wait while the sides
// agree. Those that are left over between the same two matches are held against each other.
//
// Tests: comparison_test.cc.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "record/reader.h"

namespace weir::mirror {

/// These index the arrays below.
inline constexpr std::size_t kA = 0;
inline constexpr std::size_t kB = 1;

/// A key or a value, by its hash and its first bytes.
struct Excerpt {
  std::uint64_t hash = 0;
  /// This is -1 for null.
  std::int64_t bytes = -1;
  std::string start = {};
};

struct Digest {
  Offset offset;
  WallMillis timestamp;
  Excerpt key;
  Excerpt value;
  std::uint64_t headers = 0;

  static Digest of(const record::RecordView& record);
};

struct Finding {
  enum class Kind : std::uint8_t {
    /// One side has the record, and the other lacks it.
    lacking,
    /// The same, behind the last match.
    behind,
    /// The sides have different records in the same place.
    different,
    /// Both have the record, in different places.
    moved,
  };
  Kind kind = Kind::lacking;
  std::array<std::optional<Digest>, 2> records = {};
};

struct ComparisonRules {
  bool timestamps = true;
  bool order = true;
  /// The other side may have removed a record whose key comes again, or that has no value.
  bool compacted = false;
  /// Each side's start: it may have deleted as many records as that.
  std::array<Offset, 2> starts = {};
  /// Records from these offsets on only serve as partners, and are never reported.
  std::array<Offset, 2> ends = {Offset(INT64_MAX), Offset(INT64_MAX)};
};

struct ComparisonCounts {
  std::uint64_t equal = 0;
  /// One side has compacted these away.
  std::uint64_t compacted = 0;
  /// Each side has deleted so many of its oldest records, which the other still holds.
  std::array<std::uint64_t, 2> deleted = {};
};

class Comparison {
 public:
  using Report = std::function<void(const Finding&)>;
  Comparison(ComparisonRules rules, Report report) : rules_(rules), report_(std::move(report)) {}

  /// Whether a side may be read next. At least one may.
  bool wants(std::size_t side) const { return sides_[side].lead <= sides_[1 - side].lead; }
  /// Takes the next record of a side. Returns true if it shows that a side is catching up: it
  /// matches, and only one of the two lies before its side's end.
  bool add(std::size_t side, Digest record);
  /// Counts the records that wait for a partner.
  std::size_t waiting() const { return sides_[kA].waiting.size() + sides_[kB].waiting.size(); }
  /// Whether one of these lies before its side's end.
  bool has_open_questions() const;
  /// Notes that a side has deleted the records up to this offset before they were read.
  void skip(std::size_t side, Offset start);
  /// Judges the oldest record that waits, of which there must be one. `ended` tells of each side
  /// whether it has no more records.
  void give_up_one(std::array<bool, 2> ended);
  const ComparisonCounts& counts() const { return counts_; }

 private:
  struct Waiting {
    Digest record;
    std::uint64_t content = 0;
    /// The number of matches before it, once there is one behind it.
    std::uint64_t gap = UINT64_MAX;
  };
  using Queue = std::map<Offset, Waiting>;
  struct Records {
    Queue waiting;
    std::set<std::pair<std::uint64_t, Offset>> by_content;
    /// This is kept only for compacted topics.
    std::map<std::uint64_t, Offset> by_key;
    Offset last_match{-1};
    /// Counts the records that wait behind the last match.
    std::size_t lead = 0;
    std::int64_t older = 0;
  };

  std::uint64_t content_of(const Digest& record) const;
  bool is_due(std::size_t side, const Digest& record) const {
    return record.offset < rules_.ends[side];
  }
  Waiting take(std::size_t side, Queue::iterator at);
  void match(const std::array<Digest, 2>& pair, std::uint64_t content);
  /// Counts a record that the other side has compacted away or deleted, and says whether it did.
  bool count_if_removed(std::size_t side, const Waiting& item);

  ComparisonRules rules_;
  Report report_;
  std::array<Records, 2> sides_;
  std::uint64_t gaps_ = 0;
  /// The gaps in which a side began, each with the side that was found to have older records there.
  std::map<std::uint64_t, std::optional<std::size_t>> beginnings_ = {{0, std::nullopt}};
  std::uint64_t first_content_ = 0;
  ComparisonCounts counts_;
};

}  // namespace weir::mirror
