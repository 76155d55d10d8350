#include "app/home_directory.h"

#include <pwd.h>
#include <unistd.h>

#include <array>

namespace weir::app {

objstore::Variables with_home(objstore::Variables environment) {
  std::string& home = environment["HOME"];
  if (!home.empty()) return environment;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 16'384> texts{};
  if (::getpwuid_r(::getuid(), &entry, texts.data(), texts.size(), &found) == 0 && found)
    home = found->pw_dir;
  return environment;
}

}  // namespace weir::app
