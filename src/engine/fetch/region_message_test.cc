// docs/formats/peer-link.md describes these bytes.
#include "engine/fetch/region_message.h"

#include <gtest/gtest.h>

#include <string>

namespace weir::engine {
namespace {

const api::PartitionRef kAt{TopicId::from_bytes(as_bytes("0123456789abcdef")), PartitionIndex(7)};
const std::string kAtHex = "3031323334353637383961626364656600000007";

SharedBytes question() { return encode_region_question({kAt, Offset(9), Position(300)}).flatten(); }

SharedBytes answer() {
  const KnownRegion known{.at = kAt,
                          .first_byte = 64,
                          .bytes = 3,
                          .crc32c = 0xa1b2c3d4,
                          .records = 5,
                          .max_timestamp_ms = -1,
                          .raw_bytes = 17,
                          .transform = RegionTransform::zstd};
  return encode_region_answer({known, SharedBytes::copy_of(as_bytes("xyz"))}).flatten();
}

SharedBytes with_one_more_byte(const SharedBytes& message) {
  return SharedBytes::copy_of(as_bytes(std::string(as_text(message.view())) + "x"));
}

TEST(RegionMessageTest, a_question_has_these_bytes) {
  EXPECT_EQ(to_hex(question().view()), kAtHex + "0000000000000009" + "ac02");
  EXPECT_EQ(decode_region_question(question()).value(),
            (RegionQuestion{kAt, Offset(9), Position(300)}));
}

TEST(RegionMessageTest, an_answer_has_these_bytes) {
  EXPECT_EQ(to_hex(answer().view()), kAtHex + "00000040" + "00000003" + "a1b2c3d4" +
                                         "0000000000000005" + "ffffffffffffffff" + "00000011" +
                                         "01" + "78797a");
  EXPECT_EQ(encode_region_answer(decode_region_answer(answer()).value()).flatten(), answer());
}

TEST(RegionMessageTest, a_message_of_another_length_is_refused) {
  for (std::size_t size = 0; size < question().size(); ++size)
    EXPECT_FALSE(decode_region_question(question().slice(0, size))) << size;
  for (std::size_t size = 0; size < answer().size(); ++size)
    EXPECT_FALSE(decode_region_answer(answer().slice(0, size))) << size;
  EXPECT_FALSE(decode_region_question(with_one_more_byte(question())));
  EXPECT_FALSE(decode_region_answer(with_one_more_byte(answer())));
}

TEST(RegionMessageTest, an_unknown_transform_is_refused) {
  const SharedBytes message = answer();
  message.mutable_view()[message.size() - 4] = std::byte{0xff};
  EXPECT_FALSE(decode_region_answer(message));
}

}  // namespace
}  // namespace weir::engine
