#include "engine/groups/topic_regex.h"

#include <gtest/gtest.h>

namespace weir::engine {
namespace {

TEST(TopicRegex, matches_whole_names_only) {
  TopicRegex regex("foo.*");
  EXPECT_TRUE(regex.matches("foo"));
  EXPECT_TRUE(regex.matches("foo-1"));
  EXPECT_FALSE(regex.matches("a-foo"));
  EXPECT_EQ(regex.problem(), "");
}

TEST(TopicRegex, says_what_is_wrong_with_an_expression_and_matches_nothing) {
  EXPECT_NE(TopicRegex("[").problem(), "");
  EXPECT_NE(TopicRegex(std::string(100'000, 'a')).problem(), "");
  EXPECT_FALSE(TopicRegex("[").matches("["));
}

TEST(TopicRegex, back_references_are_refused) { EXPECT_NE(TopicRegex("(a)\\1").problem(), ""); }

TEST(TopicRegex, an_expression_that_would_explode_is_refused_or_cheap) {
  // Ten nested repetitions of a thousand: far more than the memory that is allowed.
  EXPECT_NE(TopicRegex("((a{1000}){1000}){1000}").problem(), "");
  EXPECT_FALSE(TopicRegex("(a*)*b").matches(std::string(249, 'a')));
}

}  // namespace
}  // namespace weir::engine
