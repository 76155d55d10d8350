#include "app/admin_password.h"

#include <string>
#include <utility>

#include "app/load_settings.h"
#include "auth/credential.h"

namespace weir::app {

Result<std::optional<Secret>> admin_password(const cli::Settings& settings) {
  const bool in_file = settings.has("admin-password-file");
  if (!in_file && !settings.has("admin-password")) return std::nullopt;
  const cli::Setting& setting = settings.one(in_file ? "admin-password-file" : "admin-password");
  if (in_file && settings.has("admin-password"))
    return fail(ErrorCode::invalid_argument, settings.one("admin-password").source + " and " +
                                                 setting.source + " are both given; leave one out");
  Result<std::string> text = in_file ? read_small_file(setting.text) : setting.text;
  if (!text) return with_context(text.error(), setting.source);
  for (const char end : {'\n', '\r'})
    if (in_file && text->ends_with(end)) text->pop_back();
  Secret password(std::move(*text));
  if (const Result<void> usable = auth::check_new_password(password); !usable)
    return with_context(usable.error(), setting.source);
  return password;
}

}  // namespace weir::app
