#include "cli/security/prompt.h"

#include <array>
#include <utility>

#include "auth/credential.h"
#include "cli/printable.h"

namespace weir::cli {
namespace {

/// Removes what an editor adds: a byte order mark and a line end.
Secret bare_line(std::string text) {
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  for (const char end : {'\n', '\r'})
    if (text.ends_with(end)) text.pop_back();
  return Secret(std::move(text));
}

/// Reads byte by byte, because what follows the line may be records for `weir produce`.
rt::Task<Result<Secret>> read_line(Console& console) {
  std::string line;
  while (!line.ends_with('\n')) {
    if (line.size() > auth::kPasswordBytesMax + 1)
      co_return fail(
          ErrorCode::invalid_argument,
          "the line is longer than " + std::to_string(auth::kPasswordBytesMax) + " bytes");
    std::array<std::byte, 1> byte{};
    const Result<std::size_t> size = co_await console.read_some(byte);
    if (!size) co_return std::unexpected(size.error());
    if (*size == 0) break;
    line.append(as_text(byte));
  }
  co_return bare_line(std::move(line));
}

rt::Task<Result<Secret>> ask_twice(Console& console, std::string user) {
  const Result<Secret> first =
      co_await ask_password(console, "New password for " + printable(user) + ": ");
  if (!first || first->empty()) co_return first;
  const Result<Secret> second = co_await ask_password(console, "The same again: ");
  if (second && *second != *first)
    co_return fail(ErrorCode::invalid_argument, "the two passwords differ; nothing has changed");
  co_return second;
}

}  // namespace

Result<Secret> password_in_file(const Setting& path, const ReadFile& read_file) {
  Result<std::string> text = read_file(path.text);
  if (!text) return with_context(text.error(), path.source);
  if (text->starts_with("\xff\xfe") || text->starts_with("\xfe\xff"))
    return fail(ErrorCode::invalid_argument,
                path.source + ": " + path.text + " is in UTF-16; save it as UTF-8");
  Secret password = bare_line(std::move(*text));
  if (password.empty())
    return fail(ErrorCode::invalid_argument, path.source + ": " + path.text + " is empty");
  return password;
}

rt::Task<Result<Secret>> ask_password(Console& console, std::string question) {
  console.hide_typing();
  console.err(question);
  Result<Secret> line = co_await read_line(console);
  console.show_typing();
  console.err("\n");
  co_return line;
}

rt::Task<Result<Secret>> new_password(const Settings& settings, Console& console,
                                      const ReadFile& read_file, std::string user) {
  // WEIR_PASSWORD_FILE holds the password of whoever works here, so it never becomes another's.
  const bool to_store = settings.command().find("store") && settings.has("store");
  const bool spare_file = settings.is_given("password-file") && (to_store || !settings.has("user"));
  Result<Secret> password;
  if (settings.has("new-password-file"))
    password = password_in_file(settings.one("new-password-file"), read_file);
  else if (spare_file)
    password = password_in_file(settings.one("password-file"), read_file);
  else if (console.is_interactive())
    password = co_await ask_twice(console, std::move(user));
  else
    password = co_await read_line(console);
  if (password && password->empty())
    co_return fail(ErrorCode::invalid_argument,
                   "the new password is empty; type it, pipe it in, or give --new-password-file");
  co_return password;
}

rt::Task<Result<bool>> confirm(Console& console, std::string question) {
  console.err(question + " [y/N] ");
  const Result<Secret> line = co_await read_line(console);
  if (!line) co_return std::unexpected(line.error());
  co_return line->reveal() == "y" || line->reveal() == "yes";
}

}  // namespace weir::cli
