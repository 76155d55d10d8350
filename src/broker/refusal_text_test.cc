#include "broker/refusal_text.h"

#include <gtest/gtest.h>

namespace weir::broker {
namespace {

TEST(RefusalText, every_refusal_has_a_sentence_and_none_is_a_bare_name) {
  EXPECT_EQ(refusal_text(api::Refusal::none), "");
  for (int i = 1; i <= static_cast<int>(api::Refusal::invalid_replication_factor); ++i) {
    auto refusal = static_cast<api::Refusal>(i);
    std::string text = refusal_text(refusal);
    SCOPED_TRACE(api::to_string(refusal));
    EXPECT_GT(text.size(), 30u) << text;
    EXPECT_TRUE(text.ends_with('.')) << text;
    EXPECT_EQ(text.find("this version does not know"), std::string::npos);
    EXPECT_EQ(text.find(std::string(api::to_string(refusal)) + "."), std::string::npos);
  }
}

}  // namespace
}  // namespace weir::broker
