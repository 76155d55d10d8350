// The golden test of docs/formats/mirror-journal.md.
#include "mirror/progress.h"

#include <gtest/gtest.h>

#include "mirror/journal.h"

namespace weir::mirror {
namespace {

const client::TopicPartition kAt{"t", PartitionIndex(3)};
constexpr std::int64_t kHuge = 8'800'000'000'000'000'000;

Progress example() {
  Progress progress{1, 2, Offset(12), Offset(2), {ProducerId(7), ProducerEpoch(0), Offset(0)}};
  progress.map.append({Offset(10), Offset(0), 2});
  progress.map.append({Offset(15), Offset(2), 4, true});
  return progress;
}

std::vector<std::byte> entry_of(const Progress& progress, Offset from = Offset(0)) {
  std::vector<std::byte> bytes;
  append_entry(bytes, kAt, progress, from);
  return bytes;
}

TEST(JournalFormat, has_the_bytes_of_its_page) {
  EXPECT_EQ(to_hex(JournalKey{5, 1}.encode()), "776569722d6d6972726f72020a02");
  EXPECT_EQ(to_hex(entry_of(example())), "027406020418040e00000004140004060007");
}

TEST(JournalFormat, a_later_entry_replaces_the_runs_from_its_offset_on) {
  Progress progress = example();
  ProgressTable table;
  ASSERT_TRUE(apply_entries(entry_of(progress), table));
  progress.confirm(Offset(3));
  EXPECT_EQ(progress.position, Offset(16));
  progress.map.cut(progress.end);
  progress.map.append({Offset(kHuge), progress.end, 9});
  ASSERT_TRUE(apply_entries(entry_of(progress, progress.end), table));
  EXPECT_EQ(entry_of(table.at(kAt)), entry_of(progress));
}

TEST(JournalFormat, bytes_that_are_cut_or_changed_are_refused_or_make_sense) {
  const std::vector<std::byte> whole = entry_of(example());
  for (std::size_t at = 1; at < whole.size(); ++at) {
    ProgressTable table;
    EXPECT_FALSE(apply_entries(Bytes(whole).first(at), table)) << at;
    for (int value = 0; value < 256; ++value) {
      std::vector<std::byte> changed = whole;
      changed[at] = static_cast<std::byte>(value);
      table.clear();
      if (!apply_entries(changed, table)) continue;
      for (auto& [where, progress] : table) {
        progress.map.cut(progress.end);
        EXPECT_TRUE(progress.map.accepts({progress.position, progress.end, 1})) << at;
      }
    }
  }
}

TEST(JournalFormat, a_newer_format_is_refused_by_name) {
  std::vector<std::byte> key = JournalKey{5, 1}.encode();
  key[11] = std::byte{4};
  EXPECT_TRUE(JournalKey::decode(key).error().is(ErrorCode::unsupported));
}

TEST(JournalFold, ignores_an_owner_after_the_next_claim_and_records_that_come_late) {
  const auto at = [](std::int64_t position) { return entry_of({.position = Offset(position)}); };
  JournalFold fold;
  ASSERT_TRUE(fold.add({1, 40}, at(1)));
  ASSERT_TRUE(fold.add({2, 0}, {}));
  ASSERT_TRUE(fold.add({2, 2}, at(2)));
  ASSERT_TRUE(fold.add({1, 41}, at(3)));
  ASSERT_TRUE(fold.add({2, 0}, {}));
  ASSERT_TRUE(fold.add({2, 1}, at(4)));
  EXPECT_EQ(fold.take().at(kAt).position, Offset(2));
}

TEST(Author, sequences_wrap_as_kafkas_do) {
  const Author author{.origin = Offset(kHuge)};
  EXPECT_EQ(author.sequence_at(Offset(kHuge + INT32_MAX)), INT32_MAX);
  EXPECT_EQ(author.sequence_at(Offset(kHuge + INT32_MAX + 1)), 0);
}

}  // namespace
}  // namespace weir::mirror
