// The golden test of docs/formats/gateway-streams.md, and the tests of the pure fold.
#include "gateway/records/partition_fold.h"

#include <gtest/gtest.h>

#include "codec/crc32c.h"
#include "gateway/records/batches_for_test.h"
#include "gateway/records/limits.h"
#include "gateway/records/note.h"
#include "rt/random.h"

namespace weir::gateway {
namespace {

using test::batch_of;
using test::Made;

constexpr nats::UnixNanos kSecond = 1'000'000'000;

StreamMessage old(nats::Sequence sequence, const Made& made, nats::UnixNanos time = kSecond) {
  return parse_message({.sequence = sequence, .time = time, .body = batch_of(made)});
}

StreamMessage ours(nats::Sequence sequence, const Made& made, nats::Sequence copy_of = 0,
                   bool owes_more = false) {
  const StreamMessage marks{.nonce = "n", .copy_of = copy_of, .owes_more = owes_more};
  return parse_message({.sequence = sequence,
                        .time = kSecond,
                        .headers = headers_of(marks),
                        .body = batch_of(made)});
}

bool is_foreign(const BytesChain& body) {
  return parse_message({.sequence = 1, .body = body.flatten()}).foreign();
}

BytesChain chain(const SharedBytes& first, const SharedBytes& second) {
  BytesChain both(first);
  both.append(second);
  return both;
}

TEST(StreamMessageTest, only_a_chain_of_sound_batches_is_not_foreign) {
  const SharedBytes batch = batch_of({.base = 5, .records = 2});
  EXPECT_FALSE(is_foreign(chain(batch, batch_of({.base = 7}))));
  EXPECT_FALSE(is_foreign(batch_of({.base = 8'800'000'000'000'000'000})));
  EXPECT_TRUE(is_foreign({}));
  EXPECT_TRUE(is_foreign(SharedBytes::copy_of(as_bytes("{\"hello\": \"this is not a batch\"}"))));
  EXPECT_TRUE(is_foreign(batch.slice(0, batch.size() - 1)));
  EXPECT_TRUE(is_foreign(chain(batch, batch.slice(0, 3))));
  EXPECT_TRUE(is_foreign(chain(batch, batch_of({.base = 6}))));
  for (const std::int64_t base : {std::int64_t{-1}, INT64_MAX}) {
    const SharedBytes odd = batch_of({});
    store_be<std::int64_t>(odd.mutable_view(), record::at::base_offset, base);
    EXPECT_TRUE(is_foreign(odd));
  }
  batch.mutable_view().back() ^= std::byte{1};
  EXPECT_TRUE(is_foreign(batch));
}

TEST(StreamMessageTest, headers_are_as_the_page_says) {
  const nats::Headers expected{
      {"Weir-Nonce", "ab"}, {"Weir-Copy-Of", "17"}, {"Weir-Owes-More", "1"}};
  EXPECT_EQ(headers_of({.nonce = "ab", .copy_of = 17, .owes_more = true}), expected);
}

TEST(PartitionFoldTest, later_messages_of_old_gateways_line_up_behind_a_misplaced_one) {
  PartitionFold fold;
  EXPECT_EQ(fold.apply(ours(1, {.base = 0})), Verdict::served);
  EXPECT_EQ(fold.apply(old(2, {.base = 0})), Verdict::misplaced);
  EXPECT_EQ(fold.apply(old(3, {.base = 1})), Verdict::misplaced);
  EXPECT_EQ(fold.owed, (std::vector<OwedRun>{{2, 3}}));
  EXPECT_EQ(fold.apply(ours(4, {.base = 1}, 2, true)), Verdict::served);
  EXPECT_EQ(fold.apply(old(5, {.base = 2})), Verdict::misplaced);
  EXPECT_EQ(fold.owed, (std::vector<OwedRun>{{3, 3}, {5, 5}}));
  EXPECT_EQ(fold.apply(ours(6, {.base = 2, .records = 2}, 5)), Verdict::served);
  EXPECT_TRUE(fold.owed.empty());
  EXPECT_EQ(fold.apply(old(7, {.base = 4})), Verdict::served);
}

TEST(PartitionFoldTest, old_gateways_go_on_alone_when_no_copy_comes_for_a_minute) {
  PartitionFold fold;
  fold.apply(ours(1, {.base = 0}));
  EXPECT_EQ(fold.apply(old(2, {.base = 0})), Verdict::misplaced);
  EXPECT_EQ(fold.apply(old(3, {.base = 1}, 62 * kSecond)), Verdict::served);
  EXPECT_EQ(fold.owed, (std::vector<OwedRun>{{2, 2}}));
}

TEST(PartitionFoldTest, a_reader_from_any_served_message_or_zone_agrees_with_the_fold) {
  rt::SeededRandom random(1);
  PartitionFold fold;
  std::vector<StreamMessage> messages;
  std::vector<bool> served;
  for (nats::Sequence sequence = 1; sequence <= 900; ++sequence) {
    const std::int64_t end = fold.place.end.value;
    const auto back = static_cast<std::int64_t>(random.below(3) == 0 ? random.below(4) : 0);
    const auto time = static_cast<nats::UnixNanos>(sequence) * 25 * kSecond;
    messages.push_back(random.below(3) == 0
                           ? ours(sequence, {.base = end, .records = 3}, 0, random.below(4) == 0)
                           : old(sequence, {.base = std::max<std::int64_t>(end - back, 0)}, time));
    served.push_back(fold.apply(messages.back()) == Verdict::served);
  }
  ASSERT_EQ(fold.zones.size(), kZonesMax);
  for (std::size_t begin = 0; begin < messages.size(); ++begin) {
    const Zone* zone = fold.zone_of(begin + 1);
    Place reader{.sequence = zone != nullptr ? zone->before.sequence : begin};
    for (std::size_t i = reader.sequence; i < messages.size(); ++i)
      ASSERT_EQ(fold.serves(reader, messages[i], 1), served[i]) << begin << " " << i;
    // Retention may hide served messages at its edge, but it never shows a misplaced one.
    reader = {.sequence = begin};
    for (std::size_t i = begin; i < messages.size(); ++i)
      ASSERT_TRUE(!fold.serves(reader, messages[i], begin + 1) || served[i]) << begin << " " << i;
  }
}

TEST(PartitionFoldTest, any_sequence_that_an_old_gateway_stored_is_folded) {
  PartitionFold fold;
  fold.apply(old(1, {.base = 0, .producer = 1, .sequence = 0}));
  fold.apply(old(2, {.base = 1, .producer = 1'000, .sequence = 7}));
  fold.apply(old(3, {.base = 2, .producer = 1'000, .sequence = 7}));
  fold.apply(old(4, {.base = 3, .producer = 1'000, .sequence = 20}));
  fold.apply(old(5, {.base = 4, .producer = 1'001, .sequence = -1}));
  ASSERT_EQ(fold.producers.by_id.size(), 1u);
  EXPECT_EQ(fold.producers.runs_of(ProducerId(1'000)).next_sequence(), 21);
}

TEST(PartitionFoldTest, the_longest_idle_producer_makes_room) {
  PartitionFold fold;
  for (std::int64_t i = 0; i <= static_cast<std::int64_t>(kPartitionProducersMax); ++i)
    fold.apply(old(fold.place.sequence + 1, {.base = i, .producer = 1'000 + i, .sequence = 0},
                   (i + 1) * kSecond));
  EXPECT_EQ(fold.producers.by_id.size(), kPartitionProducersMax);
  EXPECT_EQ(fold.producers.forgotten_id_max, ProducerId(1'000));
}

Note sample_note() {
  Note note{.cluster_id = "c", .created = 3};
  note.fold.apply(ours(1, {.records = 2, .producer = 1'000, .sequence = 0, .timestamp_ms = 1'005}));
  note.fold.apply(old(2, {.base = 0}));
  note.fold.start = Offset(1);
  return note;
}

TEST(NoteTest, the_bytes_are_as_the_page_says) {
  const SharedBytes bytes = *encode_note(sample_note());
  EXPECT_EQ(to_hex(bytes.view()),
            "0966f4db574e543101630000000000000003"  // From the checksum to the time of creation.
            "0204808891bec6030200000001a8fc9bfc13"  // From the place to the witness.
            "00da0f000a010202"                      // The timestamps, and what is owed.
            "010104010204808891bec603"              // The zones.
            "0101d00f000000d00fda0f0100000401");
  EXPECT_EQ(decode_note(bytes).value(), sample_note());
}

TEST(NoteTest, damage_is_noticed_and_nothing_crashes_behind_a_good_checksum) {
  const SharedBytes good = *encode_note(sample_note());
  const auto sealed = [](const SharedBytes& bytes) {
    store_be<std::uint32_t>(bytes.mutable_view(), 0, codec::crc32c(bytes.view().subspan(4)));
    return bytes;
  };
  for (std::size_t i = 0; i < good.size(); ++i) {
    const SharedBytes cut = SharedBytes::copy_of(good.view().first(i));
    EXPECT_FALSE(decode_note(i < 4 ? cut : sealed(cut)).has_value()) << i;
    const SharedBytes changed = SharedBytes::copy_of(good.view());
    changed.mutable_view()[i] ^= std::byte{0x85};
    EXPECT_FALSE(decode_note(changed).has_value()) << i;
    if (const Result<Note> note = decode_note(sealed(changed))) {
      EXPECT_EQ(*decode_note(*encode_note(*note)), *note);
    }
  }
}

}  // namespace
}  // namespace weir::gateway
