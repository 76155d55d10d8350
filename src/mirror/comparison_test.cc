#include "mirror/comparison.h"

#include <gtest/gtest.h>

#include <cctype>

namespace weir::mirror {
namespace {

/// Each character is a record whose key is that letter in lower case, and whose value is the letter
/// itself. The findings are written as "lacking a2", with the side and the offset.
std::string compare(std::string_view a, std::string_view b, ComparisonRules rules = {},
                    std::size_t window = 100) {
  std::string found;
  Comparison comparison(rules, [&](const Finding& finding) {
    constexpr std::array kWords = {"lacking", "behind", "different", "moved"};
    found.append(found.empty() ? "" : ", ").append(kWords[std::to_underlying(finding.kind)]);
    for (const std::size_t side : {kA, kB})
      if (finding.records[side])
        found += (side == kA ? " a" : " b") + std::to_string(finding.records[side]->offset.value);
  });
  std::array<std::string_view, 2> left = {a, b};
  std::array<Offset, 2> next = rules.starts;
  while (!left[kA].empty() || !left[kB].empty()) {
    const std::size_t side =
        !left[kA].empty() && (comparison.wants(kA) || left[kB].empty()) ? kA : kB;
    const std::string key(1, static_cast<char>(std::tolower(left[side].front())));
    comparison.add(side, Digest::of({.offset = next[side],
                                     .timestamp = WallMillis(key.front()),
                                     .key = as_bytes(key),
                                     .value = as_bytes(left[side].substr(0, 1))}));
    next[side] = next[side].next();
    left[side].remove_prefix(1);
    while (comparison.waiting() > window)
      comparison.give_up_one({left[kA].empty(), left[kB].empty()});
  }
  while (comparison.waiting() > 0) comparison.give_up_one({true, true});
  return found;
}

TEST(Comparison, names_each_kind_of_difference_with_its_place) {
  EXPECT_EQ(compare("abcde", "abcde"), "");
  EXPECT_EQ(compare("abcde", "abde"), "lacking a2");
  EXPECT_EQ(compare("abde", "abxde"), "lacking b2");
  EXPECT_EQ(compare("abcde", "abCde"), "different a2 b2");
  EXPECT_EQ(compare("abcde", "abc"), "behind a3, behind a4");
  EXPECT_EQ(compare("abc", "abx"), "lacking a2, behind b2");
  EXPECT_EQ(compare("abcde", "acdbe"), "moved a1 b3");
  EXPECT_EQ(compare("abcde", "acdbe", {.order = false}), "");
}

TEST(Comparison, a_doubled_record_is_extra) {
  EXPECT_EQ(compare("abc", "abbc"), "lacking b2");
  EXPECT_EQ(compare("aaab", "aab"), "lacking a2");
}

TEST(Comparison, older_records_are_excused_only_if_the_other_side_has_deleted_as_many) {
  EXPECT_EQ(compare("abcde", "cde"), "lacking a0, lacking a1");
  EXPECT_EQ(compare("abcde", "cde", {.starts = {Offset(0), Offset(2)}}), "");
  EXPECT_EQ(compare("abcde", "cde", {.starts = {Offset(0), Offset(1)}}), "lacking a1");
  EXPECT_EQ(compare("abcde", "ce", {.starts = {Offset(0), Offset(9)}}), "lacking a3");
  EXPECT_EQ(compare("aaaab", "aab", {.starts = {Offset(0), Offset(2)}}), "");
  EXPECT_EQ(compare("abc", "Abc", {.starts = {Offset(5), Offset(5)}}), "different a5 b5");
  EXPECT_NE(compare("abc", "xyz", {.starts = {Offset(5), Offset(5)}}), "");
}

TEST(Comparison, finds_the_common_start_beyond_the_window_by_timestamps) {
  EXPECT_EQ(compare("abcdefghijklmnopqrst", "qrst", {.starts = {Offset(0), Offset(16)}}, 4), "");
}

TEST(Comparison, what_a_full_window_drops_is_not_taken_for_lag) {
  EXPECT_TRUE(compare("abcdefghijklmnopqrst", "anopqrst", {}, 4).starts_with("lacking a1"));
}

TEST(Comparison, compaction_excuses_a_record_whose_key_comes_again) {
  EXPECT_EQ(compare("abcAdB", "cAdB", {.compacted = true}), "");
  EXPECT_EQ(compare("abcAdB", "AdB", {.compacted = true}), "lacking a2");
  EXPECT_EQ(compare("abAc", "abc", {.compacted = true}), "lacking a2");
}

TEST(Comparison, records_behind_the_end_are_partners_but_no_findings) {
  EXPECT_EQ(compare("abcx", "abcy", {.ends = {Offset(3), Offset(1)}}), "");
}

TEST(Digest, keeps_null_and_empty_apart) {
  const Digest null = Digest::of({});
  const Digest empty = Digest::of({.key = Bytes(), .value = Bytes()});
  EXPECT_NE(null.key.hash, empty.key.hash);
  EXPECT_NE(null.value.hash, empty.value.hash);
}

}  // namespace
}  // namespace weir::mirror
