#include "mirror/selection.h"

#include <gtest/gtest.h>

#include "mirror/rights.h"

namespace weir::mirror {
namespace {

TEST(Selection, a_star_stands_for_any_text_and_nothing_else_does) {
  for (const char* pattern :
       {"shop.orders", "*", "shop.*", "*orders", "s*p*s", "**", "shop.orders*"})
    EXPECT_TRUE(matches(pattern, "shop.orders")) << pattern;
  for (const char* pattern : {"shop", "shop.order.", "*shop", "orders*", "shop.orders*s", "s*x*s"})
    EXPECT_FALSE(matches(pattern, "shop.orders")) << pattern;
}

TEST(Selection, a_clusters_own_topics_must_be_named_and_journals_never_count) {
  const Selection all;
  EXPECT_TRUE(all.has_topic("_schemas"));
  EXPECT_FALSE(all.has_topic("__debezium"));
  const Selection named{.included = {"__debezium", "_weir-mirror-main", "a*"}, .excluded = {"ab"}};
  EXPECT_TRUE(named.has_topic("__debezium"));
  EXPECT_FALSE(named.has_topic("_weir-mirror-main"));
  EXPECT_TRUE(named.has_topic("aa"));
  EXPECT_FALSE(named.has_topic("ab"));
}

TEST(Selection, an_acl_bears_on_the_names_that_it_would_apply_to) {
  const std::set<std::string> names = {"shop.orders", "users"};
  EXPECT_TRUE(bears_on({.name = "users"}, names));
  EXPECT_TRUE(bears_on({.name = "*"}, names));
  EXPECT_TRUE(bears_on({.pattern = auth::Pattern::prefixed, .name = "shop."}, names));
  EXPECT_FALSE(bears_on({.name = "shop."}, names));
  EXPECT_FALSE(bears_on({.pattern = auth::Pattern::prefixed, .name = "users2"}, names));
  EXPECT_FALSE(bears_on({.name = "*"}, {}));
}

}  // namespace
}  // namespace weir::mirror
