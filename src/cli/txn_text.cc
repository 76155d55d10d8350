#include "cli/txn_text.h"

#include <algorithm>
#include <boost/json/object.hpp>

#include "base/units.h"
#include "cli/json_line.h"
#include "cli/limits.h"
#include "cli/printable.h"
#include "cli/stream_commands.h"

namespace weir::cli {
namespace {

bool means_nothing_to_a_shell(char c) {
  const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  return letter || (c >= '0' && c <= '9') || std::string_view("._-:/,@+").contains(c);
}

/// Within single quotes, fish still obeys a backslash and csh an exclamation mark.
bool can_be_typed(std::string_view id) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '\\' && c != '!'; };
  return id.size() <= kShownIdBytesMax && !id.starts_with('-') && std::ranges::all_of(id, is_plain);
}

/// Writes a time as "850ms", "42s" or "1h4m12s".
std::string rounded(std::int64_t milliseconds) {
  if (milliseconds < 1000) return std::to_string(milliseconds) + "ms";
  const std::int64_t seconds = milliseconds / 1000;
  std::string text = seconds >= 3600 ? std::to_string(seconds / 3600) + "h" : "";
  if (seconds >= 60) text += std::to_string(seconds / 60 % 60) + "m";
  return text + std::to_string(seconds % 60) + "s";
}

std::string moment(WallMillis time, WallMillis now) {
  return format_utc(time) + (time > now ? ", in " + rounded(time.value - now.value)
                                        : ", " + rounded(now.value - time.value) + " ago");
}

std::optional<WallMillis> time_out_of(const client::TransactionDescription& transaction) {
  if (!transaction.is_ongoing() || !transaction.began) return std::nullopt;
  const std::int64_t timeout_ms = std::max<std::int64_t>(transaction.timeout / 1ms, 0);
  return WallMillis(std::min(transaction.began->value, INT64_MAX - timeout_ms) + timeout_ms);
}

}  // namespace

std::string short_id(std::string_view id) {
  std::string_view kept = id.substr(0, kShownIdBytesMax);
  while (printable(kept).size() > kShownIdBytesMax) kept.remove_suffix(1);
  return printable(kept) + (kept.size() < id.size() ? "…" : "");
}

std::string shell_word(std::string_view word) {
  if (!word.empty() && std::ranges::all_of(word, means_nothing_to_a_shell))
    return std::string(word);
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return quoted + "'";
}

std::string abort_command(const client::TransactionDescription& transaction,
                          const Settings& settings) {
  std::string line = "weir txn abort ";
  line += can_be_typed(transaction.id)
              ? shell_word(transaction.id)
              : "--producer-id " + std::to_string(transaction.pair.id.value);
  for (const OptionSpec& option : settings.command().common) {
    if (!settings.is_given(option.name) || option.secret || option.name == "output") continue;
    line.append(" --").append(option.name);
    if (option.kind != OptionKind::flag)
      line.append(" ").append(shell_word(settings.text(option.name)));
    else if (!settings.flag(option.name))
      line.append("=false");
  }
  return line;
}

std::string transaction_lines(const client::TransactionDescription& transaction, WallMillis now) {
  std::string text = "  state: " + printable(transaction.state) +
                     "\n  producer: " + std::to_string(transaction.pair.id.value) + ", epoch " +
                     std::to_string(transaction.pair.epoch.value) + "\n";
  if (transaction.began) text += "  began: " + moment(*transaction.began, now) + "\n";
  if (const std::optional<WallMillis> end = time_out_of(transaction))
    return text + "  times out: " + moment(*end, now) + "\n";
  return text + "  time-out: " + format_duration(transaction.timeout) + "\n";
}

boost::json::object transaction_json(const client::TransactionDescription& transaction,
                                     WallMillis now) {
  boost::json::object object{{"id", json_text(transaction.id)},
                             {"state", json_text(transaction.state)},
                             {"producer_id", transaction.pair.id.value},
                             {"epoch", transaction.pair.epoch.value},
                             {"timeout_ms", transaction.timeout / 1ms},
                             {"began_ms", nullptr},
                             {"age_ms", nullptr},
                             {"times_out_ms", nullptr}};
  if (!transaction.began) return object;
  object["began_ms"] = transaction.began->value;
  if (const std::optional<WallMillis> end = time_out_of(transaction)) {
    object["age_ms"] = std::max<std::int64_t>(now.value - transaction.began->value, 0);
    object["times_out_ms"] = end->value;
  }
  return object;
}

}  // namespace weir::cli
