#include "cli/printable.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(Printable, leaves_the_text_of_any_language) {
  EXPECT_EQ(printable("CN=Zoë, 東京 🙂 a\\b"), "CN=Zoë, 東京 🙂 a\\b");
}

TEST(Printable, spells_out_what_a_terminal_would_obey) {
  EXPECT_EQ(printable("a\x1b[2J\n\x7f"), R"(a\x1b[2J\x0a\x7f)");
  EXPECT_EQ(printable("\xc2\x9b"), R"(\xc2\x9b)");
  EXPECT_EQ(printable(std::string{'\xe2', '\x80', '\xae'}), R"(\xe2\x80\xae)");
}

TEST(Printable, spells_out_bytes_that_are_no_characters) {
  EXPECT_EQ(printable("\x9b \xc0\x9b \xe6\x9d"), R"(\x9b \xc0\x9b \xe6\x9d)");
}

}  // namespace
}  // namespace weir::cli
