#include "cli/security/client_properties.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(JavaProperties, takes_a_file_from_windows_with_continued_lines) {
  EXPECT_EQ(parse_java_properties("\xef\xbb\xbf"
                                  "a=1\r\n# no \\\r\nb = two \\\r\n   # parts\r\n\r\n! c=3\rd=\\"),
            (Properties{{"a", "1"}, {"b", "two # parts"}, {"d", ""}}));
}

TEST(JavaProperties, knows_three_separators_and_the_last_value_counts) {
  EXPECT_EQ(parse_java_properties("a=0\na:1\n b  2=2\nc\nd\\:e = =3"),
            (Properties{{"a", "1"}, {"b", "2=2"}, {"c", ""}, {"d:e", "=3"}}));
}

TEST(JavaProperties, resolves_escapes) {
  EXPECT_EQ(parse_java_properties("a=C:\\\\x\\\\\nb=\\n\\u0041\\u00e9\\u20ac\\ud83d\\ude42\\q"),
            (Properties{{"a", "C:\\x\\"}, {"b", "\nAé€🙂q"}}));
}

TEST(JavaProperties, names_the_line_of_a_bad_escape_and_nothing_in_it) {
  const auto parsed = parse_java_properties("a=\\\n 1\npassword=se\\ucret");
  ASSERT_FALSE(parsed);
  EXPECT_TRUE(parsed.error().message.starts_with("line 3:"));
  EXPECT_FALSE(parsed.error().message.contains("cret"));
}

TEST(JavaProperties, refuses_utf16) {
  EXPECT_FALSE(parse_java_properties(std::string_view("a\0=\0", 4)));
}

TEST(Jaas, takes_quoted_and_bare_values) {
  EXPECT_EQ(
      parse_jaas_options(R"( a.Module required username = 'a b' password="x\";=\\" t=true ; )"),
      (Properties{{"username", "a b"}, {"password", R"(x";=\)"}, {"t", "true"}}));
}

TEST(Jaas, refuses_what_is_not_one_module_with_options) {
  for (const char* text : {"", "M", "M required a", "M required a=", "M required a=\"b;",
                           "M required =b;", "M required; N required;"})
    EXPECT_FALSE(parse_jaas_options(text)) << text;
}

}  // namespace
}  // namespace weir::cli
