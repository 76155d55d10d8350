#include "app/home_directory.h"

#include <gtest/gtest.h>
#include <pwd.h>
#include <unistd.h>

namespace weir::app {
namespace {

TEST(HomeDirectory, comes_from_the_password_database_unless_it_is_set) {
  EXPECT_EQ(with_home({{"HOME", "/elsewhere"}}).at("HOME"), "/elsewhere");
  const passwd* user = ::getpwuid(::getuid());
  EXPECT_EQ(with_home({}).at("HOME"), user ? user->pw_dir : "");
}

}  // namespace
}  // namespace weir::app
