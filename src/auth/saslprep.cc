#include "auth/saslprep.h"

#include <stringprep.h>

#include <string>

#include "auth/sign_in_limits.h"

namespace weir::auth {
namespace {

/// No character grows more than this in UTF-8 when it is normalised (Unicode Standard Annex 15).
constexpr std::size_t kGrowthMax = 11;

}  // namespace

std::optional<Secret> saslprep(const Secret& password) {
  std::string text = password.reveal();
  if (text.size() > kPasswordBytesMax || text.contains('\0')) return std::nullopt;
  // The library works in place, on a text that ends with a zero.
  text.resize(kGrowthMax * text.size() + 1);
  if (stringprep(text.data(), text.size(), Stringprep_profile_flags{}, stringprep_saslprep) !=
      STRINGPREP_OK)
    return std::nullopt;
  text.resize(text.find('\0'));
  return Secret(std::move(text));
}

}  // namespace weir::auth
