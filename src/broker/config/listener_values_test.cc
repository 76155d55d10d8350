#include "broker/config/listener_values.h"

#include <gtest/gtest.h>

namespace weir::broker::config {
namespace {

TEST(ListenerValues, the_most_specific_value_counts) {
  const StaticValues given = {{"k", "all"},
                              {"listener.name.outer.k", "listener"},
                              {"listener.name.outer.scram-sha-512.k", "mechanism"}};
  EXPECT_EQ(*listener_value(given, {"OUTER", "SCRAM-SHA-512"}, "k"), "mechanism");
  EXPECT_EQ(*listener_value(given, {"OUTER", "PLAIN"}, "k"), "listener");
  EXPECT_EQ(*listener_value(given, {"OUTER"}, "k"), "listener");
  EXPECT_EQ(*listener_value(given, {"INNER", "SCRAM-SHA-512"}, "k"), "all");
  EXPECT_EQ(listener_value(given, {"OUTER"}, "other"), nullptr);
}

}  // namespace
}  // namespace weir::broker::config
