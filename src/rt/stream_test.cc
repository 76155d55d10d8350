#include <gtest/gtest.h>

#include "rt/stream.h"

namespace weir::rt {
namespace {

TEST(Endpoint, text_puts_ipv6_in_brackets) {
  EXPECT_EQ((Endpoint{"broker-1", 9092}).text(), "broker-1:9092");
  EXPECT_EQ((Endpoint{"127.0.0.1", 1}).text(), "127.0.0.1:1");
  EXPECT_EQ((Endpoint{"::1", 9092}).text(), "[::1]:9092");
}

}  // namespace
}  // namespace weir::rt
