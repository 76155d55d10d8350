// Pins the messages of docs/formats/peer-link.md.
#include "engine/sequencer/messages.h"

#include <gtest/gtest.h>

#include "engine/limits.h"

namespace weir::engine {
namespace {

const Incarnation kOwner = Incarnation::from_bytes(as_bytes("0123456789abcdef"));

SharedBytes text(std::string_view value) { return SharedBytes::copy_of(as_bytes(value)); }
std::string hex(const BytesChain& bytes) { return to_hex(bytes.flatten().view()); }

OfferMessage sample() {
  return {.header = {.position = Position(7), .writer = kOwner, .level = state::kLevel2},
          .offer = {{kOwner, CommandCounter(5), {{999, text("body")}}}, text("records")},
          .continues = true};
}

TEST(MessagesTest, the_small_messages_keep_their_bytes) {
  EXPECT_EQ(hex(encode_flushed({300, 5, kOwner})), "ac020530313233343536373839616263646566");
  EXPECT_EQ(decode_flushed(encode_flushed({300, 5, kOwner}).flatten()), (Flushed{300, 5, kOwner}));
  EXPECT_EQ(hex(encode_position(Position(128))), "8001");
  EXPECT_EQ(decode_position(text("\x80\x01 and a later field")), Position(128));
  EXPECT_EQ(hex(encode_push({text("E"), true})), "0145");
  EXPECT_FALSE(decode_flushed(text("\x01\x01 short")) || decode_position({}) || decode_push({}));
}

TEST(MessagesTest, an_offer_arrives_as_it_was_made) {
  const Result<OfferMessage> got = decode_offer(encode_offer(sample()).flatten());
  ASSERT_TRUE(got);
  EXPECT_EQ(got->header, sample().header);
  EXPECT_TRUE(got->continues);
  EXPECT_EQ(got->offer.group.first, CommandCounter(5));
  EXPECT_EQ(got->offer.group.commands.at(0).body, text("body"));
  EXPECT_EQ(got->offer.inline_data, BytesChain(text("records")));
}

TEST(MessagesTest, an_offer_with_any_flipped_or_missing_byte_is_refused) {
  const SharedBytes whole = encode_offer(sample()).flatten();
  for (std::size_t at = 1; at < whole.size(); ++at) {
    const SharedBytes flipped = SharedBytes::copy_of(whole.view());
    flipped.mutable_view()[at] ^= std::byte{1};
    EXPECT_FALSE(decode_offer(flipped)) << at;
    EXPECT_FALSE(decode_offer(whole.slice(0, at))) << at;
  }
}

TEST(MessagesTest, an_offer_that_no_broker_makes_is_refused) {
  std::vector<OfferMessage> wrong(5, sample());
  wrong[0].offer.group.first = CommandCounter(1);
  wrong[1].offer.group.incarnation = Incarnation{};
  wrong[2].header.level = FeatureLevel(1);
  wrong[3].offer.group.commands.clear();
  wrong[4].offer.group.commands.resize(kEntryCommandsMax + 1);
  for (const OfferMessage& message : wrong)
    EXPECT_FALSE(decode_offer(encode_offer(message).flatten()));
}

}  // namespace
}  // namespace weir::engine
