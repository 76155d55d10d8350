// The golden test of docs/formats/peer-link.md, and the reader of frames.
#include "peers/frame.h"

#include <gtest/gtest.h>

#include "peers/frame_for_test.h"
#include "peers/hello.h"

namespace weir::peers {
namespace {

std::string frame_of(Header header, const std::string& body) {
  return std::string(
      as_text(encode_frame(header, SharedBytes::copy_of(as_bytes(body))).flatten().view()));
}

Hello sample_hello() {
  return {.cluster_tag = {.low = 0x1112131415161718, .high = 0x0102030405060708},
          .from = *Incarnation::from_hex(std::string(32, 'a')),
          .to = *Incarnation::from_hex(std::string(32, 'b'))};
}

TEST(Frame, has_the_documented_layout) {
  EXPECT_EQ(to_hex(as_bytes(frame_of({258, Kind::region, Role::refusal}, "no"))),
            "000000020000010207026e6f");
}

TEST(Hello, has_the_documented_layout) {
  const SharedBytes body = encode_hello(sample_hello());
  EXPECT_EQ(to_hex(body.view()), "0001000101020304050607081112131415161718" + std::string(32, 'a') +
                                     std::string(32, 'b'));
  EXPECT_EQ(decode_hello(body.view()).value(), sample_hello());
  EXPECT_EQ(to_hex(encode_welcome().view()), "0001");
}

TEST(Hello, may_offer_later_versions_and_grow) {
  Hello hello = sample_hello();
  hello.version_max = 9;
  const std::string body = std::string(as_text(encode_hello(hello).view())) + "more";
  EXPECT_EQ(decode_hello(as_bytes(body)).value(), hello);
}

TEST(Hello, is_refused_if_it_is_cut_anywhere) {
  const SharedBytes body = encode_hello(sample_hello());
  for (std::size_t size = 0; size < body.size(); ++size)
    EXPECT_FALSE(decode_hello(body.view().first(size))) << size;
}

class FrameReaderTest : public ::testing::Test {
 protected:
  MemoryPool pool_{"peers", 40'000};
  FrameReader reader_{pool_};
};

TEST_F(FrameReaderTest, reads_the_same_from_pieces_of_any_size) {
  const Header call{7, Kind::offer, Role::message};
  const std::string stream = frame_of(call, "first") + frame_of({.kind = kAlive}, "");
  for (std::size_t piece = 1; piece <= stream.size(); ++piece) {
    const std::vector<Frame> frames = read_frames(reader_, as_bytes(stream), piece).value();
    ASSERT_EQ(frames.size(), 2u);
    EXPECT_EQ(frames[0].header, call);
    EXPECT_EQ(as_text(frames[0].body.view()), "first");
    EXPECT_EQ(frames[1].header.kind, kAlive);
    EXPECT_FALSE(reader_.within_frame());
  }
}

TEST_F(FrameReaderTest, reserves_a_body_before_it_arrives) {
  reader_.trust();
  const std::string frame = frame_of({.kind = Kind::entry}, std::string(9'000, 'x'));
  ASSERT_TRUE(read_frames(reader_, as_bytes(frame).first(kHeaderBytes)));
  EXPECT_EQ(pool_.used(), 9'000u);
}

TEST_F(FrameReaderTest, skips_what_has_no_room_and_bulk_first) {
  reader_.trust();
  const std::string body(16'000, 'x');
  std::string stream;
  for (const Kind kind : {Kind::region, Kind::region, Kind::offer, Kind::offer})
    stream += frame_of({.kind = kind}, body);
  stream += frame_of({.kind = Kind::beat}, "small");
  const std::vector<Frame> frames = read_frames(reader_, as_bytes(stream)).value();
  std::string skipped;
  for (const Frame& frame : frames) skipped += frame.skipped() ? 'y' : 'n';
  EXPECT_EQ(skipped, "nynyn");
}

TEST_F(FrameReaderTest, refuses_a_large_frame_of_a_stranger) {
  EXPECT_FALSE(read_frames(reader_, as_bytes(frame_of({}, std::string(kSmallBodyBytes + 1, 'x')))));
  EXPECT_EQ(pool_.used(), 0u);
}

TEST_F(FrameReaderTest, refuses_a_frame_above_the_limit) {
  reader_.trust();
  EXPECT_FALSE(read_frames(reader_, as_bytes({"\x01\x10\x00\x01\0\0\0\0\x02\0", kHeaderBytes})));
}

TEST_F(FrameReaderTest, refuses_an_unknown_role) {
  EXPECT_FALSE(read_frames(reader_, as_bytes(frame_of({.role = Role{4}}, ""))));
}

}  // namespace
}  // namespace weir::peers
