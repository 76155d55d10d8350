// Places in a partition, and points in time, as people write them.
#include <algorithm>
#include <array>
#include <chrono>

#include "base/units.h"
#include "cli/stream_commands.h"

namespace weir::cli {
namespace {

/// Takes `digits` decimal digits off the front.
bool take_number(std::string_view& text, std::size_t digits, std::int64_t& number) {
  if (text.size() < digits) return false;
  number = 0;
  for (char c : text.substr(0, digits)) {
    if (c < '0' || c > '9') return false;
    number = number * 10 + (c - '0');
  }
  text.remove_prefix(digits);
  return true;
}

bool take(std::string_view& text, char c) {
  if (!text.starts_with(c)) return false;
  text.remove_prefix(1);
  return true;
}

std::optional<std::int64_t> days_of(std::int64_t year, std::int64_t month, std::int64_t day) {
  std::chrono::year_month_day date{std::chrono::year(static_cast<int>(year)),
                                   std::chrono::month(static_cast<unsigned>(month)),
                                   std::chrono::day(static_cast<unsigned>(day))};
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days(date).time_since_epoch().count();
}

/// Any number of digits, of which three count.
bool take_milliseconds(std::string_view& text, std::int64_t& milliseconds) {
  const std::size_t before = text.size();
  for (std::int64_t digit = 0, weight = 100; take_number(text, 1, digit); weight /= 10)
    milliseconds += digit * weight;
  return text.size() != before;
}

/// "Z", "+02:00" or "-0330", as minutes ahead of UTC.
bool take_zone(std::string_view& text, std::int64_t& ahead) {
  if (take(text, 'Z')) return true;
  const bool behind = take(text, '-');
  std::int64_t hours = 0, minutes = 0;
  if ((!behind && !take(text, '+')) || !take_number(text, 2, hours)) return false;
  take(text, ':');
  if (!take_number(text, 2, minutes) || hours > 23 || minutes > 59) return false;
  ahead = (hours * 60 + minutes) * (behind ? -1 : 1);
  return true;
}

/// On the wire a time before 1970 would be one of the special values.
Place at_time(std::int64_t milliseconds) {
  return {Place::Kind::time, std::max<std::int64_t>(milliseconds, 0)};
}

}  // namespace

std::optional<std::int64_t> parse_utc(std::string_view text) {
  std::int64_t year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, rest = 0, ahead = 0;
  if (!take_number(text, 4, year) || !take(text, '-') || !take_number(text, 2, month) ||
      !take(text, '-') || !take_number(text, 2, day))
    return std::nullopt;
  std::optional<std::int64_t> days = days_of(year, month, day);
  if (!days) return std::nullopt;
  if (!text.empty()) {
    if (!(take(text, 'T') || take(text, ' ')) || !take_number(text, 2, hour) || !take(text, ':') ||
        !take_number(text, 2, minute) || !take(text, ':') || !take_number(text, 2, second))
      return std::nullopt;
    if (take(text, '.') && !take_milliseconds(text, rest)) return std::nullopt;
    if (!take_zone(text, ahead) || !text.empty()) return std::nullopt;
  }
  if (hour > 23 || minute > 59 || second > 59) return std::nullopt;
  return (((*days * 24 + hour) * 60 + minute - ahead) * 60 + second) * 1000 + rest;
}

std::string format_utc(WallMillis time) {
  constexpr std::int64_t kYear10000 = 253'402'300'800'000;
  if (time.value < 0 || time.value >= kYear10000) return std::to_string(time.value);
  const std::chrono::milliseconds since(time.value);
  const auto days = std::chrono::floor<std::chrono::days>(since);
  const std::chrono::year_month_day date{std::chrono::sys_days(days)};
  const auto two = [](std::int64_t n) { return std::to_string(100 + n).substr(1); };
  return std::to_string(static_cast<int>(date.year())) + "-" +
         two(static_cast<unsigned>(date.month())) + "-" + two(static_cast<unsigned>(date.day())) +
         "T" + two(since / 1h % 24) + ":" + two(since / 1min % 60) + ":" + two(since / 1s % 60) +
         "." + std::to_string(1000 + time.value % 1000).substr(1) + "Z";
}

Result<Place> parse_place(std::string_view text, WallMillis now) {
  if (text == "beginning") return Place{Place::Kind::beginning};
  if (text == "end") return Place{Place::Kind::end};
  if (std::optional<std::int64_t> time = parse_utc(text)) return at_time(*time);
  if (text.starts_with('-') && !parse_integer(text))
    if (std::optional<Duration> ago = parse_duration(text.substr(1)).value_or(std::nullopt))
      return at_time(now.value - *ago / 1ms);
  bool is_time = text.starts_with('@');
  Result<std::int64_t> number = parse_integer(is_time ? text.substr(1) : text);
  if (!number || *number == INT64_MIN || (is_time && *number < 0))
    return fail(ErrorCode::invalid_argument,
                "'" + std::string(text) +
                    "' is no place in a topic; write beginning, end, an offset, -N for the last N "
                    "records, -1h, @MILLISECONDS or a time with its zone, as 2026-01-31T12:00:00Z");
  if (is_time) return Place{Place::Kind::time, *number};
  if (*number < 0) return Place{Place::Kind::before_end, -*number};
  return Place{Place::Kind::offset, *number};
}

Result<std::vector<RecordPrinter::Field>> parse_fields(std::string_view text) {
  using Field = RecordPrinter::Field;
  static constexpr std::array<std::pair<std::string_view, Field>, 6> kFields{
      {{"key", Field::key},
       {"offset", Field::offset},
       {"timestamp", Field::timestamp},
       {"time", Field::time},
       {"headers", Field::headers},
       {"partition", Field::partition}}};
  std::vector<Field> fields;
  while (!text.empty()) {
    std::size_t comma = text.find(',');
    std::string_view word = text.substr(0, comma);
    bool known = false;
    for (auto [name, field] : kFields) {
      if (name != word) continue;
      fields.push_back(field);
      known = true;
    }
    if (!known)
      return fail(ErrorCode::invalid_argument,
                  "'" + std::string(word) +
                      "' is none of key, offset, timestamp, time, headers and partition, which are "
                      "printed besides the value");
    text = comma == std::string_view::npos ? std::string_view() : text.substr(comma + 1);
  }
  return fields;
}

}  // namespace weir::cli
