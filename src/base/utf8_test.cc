#include "base/utf8.h"

#include <gtest/gtest.h>

namespace weir {
namespace {

TEST(Utf8, text_of_any_language_stays) {
  EXPECT_TRUE(is_utf8("Zoë 東京 🙂\n"));
  EXPECT_EQ(to_utf8("Zoë 東京 🙂\n"), "Zoë 東京 🙂\n");
}

TEST(Utf8, stray_overlong_and_cut_sequences_are_replaced) {
  EXPECT_FALSE(is_utf8("\xed\xa0\x80"));
  EXPECT_EQ(to_utf8("\xff \xc0\x80 \xe6\x9d"), "\ufffd \ufffd\ufffd \ufffd\ufffd");
}

}  // namespace
}  // namespace weir
