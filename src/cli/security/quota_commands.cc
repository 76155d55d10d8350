#include <algorithm>
#include <array>
#include <boost/json/object.hpp>
#include <charconv>
#include <cmath>

#include "base/units.h"
#include "cli/json_line.h"
#include "cli/printable.h"
#include "cli/security/commands.h"
#include "cli/table.h"
#include "client/quota_admin.h"

namespace weir::cli {
namespace {

/// Entities are shown in this order.
constexpr std::array<std::string_view, 3> kTypes = {"user", "client-id", "ip"};
constexpr std::string_view kDefault = "default-";
/// Up to here a double holds every whole number.
constexpr double kExactMax = 0x1p53;

std::unexpected<Error> wrong(std::string message) {
  return fail(ErrorCode::invalid_argument, std::move(message));
}

std::string kafka_key(std::string_view option) {
  std::string key(option);
  std::ranges::replace(key, '-', '_');
  return key;
}

Result<client::QuotaEntity> parse_entity(const std::vector<std::string>& words) {
  client::QuotaEntity entity;
  for (const std::string& word : words) {
    const bool is_default = word.starts_with(kDefault);
    const std::string type =
        is_default ? word.substr(kDefault.size()) : word.substr(0, word.find('/'));
    if (std::ranges::count(kTypes, type) == 0 || (!is_default && word.size() < type.size() + 2))
      return wrong("'" + word +
                   "' is none of user/NAME, client-id/NAME, ip/ADDRESS, default-user, "
                   "default-client-id and default-ip");
    if (entity.contains(type))
      return wrong("a quota is for one " + type + "; run it once for each");
    entity[type] = is_default ? std::nullopt : std::optional(word.substr(type.size() + 1));
  }
  return entity;
}

/// Gives the words that `parse_entity` takes.
std::string words_of(const client::QuotaEntity& entity) {
  std::string words;
  for (const std::string_view type : kTypes) {
    const auto part = entity.find(std::string(type));
    if (part == entity.end()) continue;
    words.append(words.empty() ? "" : " ").append(part->second ? "" : kDefault).append(type);
    if (part->second) words.append("/").append(*part->second);
  }
  return words;
}

Result<client::QuotaChanges> read_values(const Settings& settings) {
  client::QuotaChanges changes;
  for (const OptionSpec& option : settings.command().options) {
    if (!settings.has(option.name)) continue;
    const auto& [text, source] = settings.one(option.name);
    double value = 0;
    if (option.kind == OptionKind::size) {
      value = static_cast<double>(settings.size(option.name));
    } else if (const char* end = std::to_address(text.end());
               std::from_chars(text.data(), end, value).ptr != end) {
      value = 0;
    }
    if (!std::isfinite(value) || value <= 0)
      return wrong(source + ": '" + text +
                   "' is no number above zero; `weir quota delete` lifts a limit");
    changes[kafka_key(option.name)] = value;
  }
  if (changes.empty()) return wrong("nothing to set; give a limit, as --producer-byte-rate 10MiB");
  return changes;
}

bool is_whole(double value) {
  return value >= 0 && value < kExactMax && value == std::floor(value);
}

std::string text_of(std::string_view key, double value) {
  if (is_whole(value)) {
    const auto whole = static_cast<std::uint64_t>(value);
    return key.ends_with("_byte_rate") ? format_size(whole) : std::to_string(whole);
  }
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.begin(), digits.end(), value).ptr};
}

/// A default has the name null.
boost::json::object json_of(const client::QuotaEntity& entity) {
  boost::json::object object;
  for (const auto& [type, name] : entity)
    object[type] = name ? boost::json::value(json_text(*name)) : boost::json::value();
  return object;
}

rt::Task<ExitStatus> alter(Session& session, client::QuotaEntity entity,
                           client::QuotaChanges changes) {
  const Result<void> done =
      co_await client::alter_quotas(session.cluster, entity, changes, session.deadline());
  if (!done) co_return session.fail(done.error());
  for (const auto& [key, value] : changes) {
    const std::string what = key + " of " + words_of(entity);
    if (session.json())
      (void)print_json(session,
                       {{"entity", json_of(entity)}, {"key", json_text(key)}, {"done", true}});
    else
      (void)session.console.out(
          printable(value ? "set " + what + " to " + text_of(key, *value) : "deleted " + what) +
          "\n");
  }
  co_return ExitStatus::success;
}

}  // namespace

rt::Task<ExitStatus> set_quotas(Session& session) {
  Result<client::QuotaEntity> entity = parse_entity(session.names);
  if (!entity) co_return session.refuse(entity.error());
  Result<client::QuotaChanges> changes = read_values(session.settings);
  if (!changes) co_return session.refuse(changes.error());
  co_return co_await alter(session, std::move(*entity), std::move(*changes));
}

rt::Task<ExitStatus> list_quotas(Session& session) {
  const Result<client::QuotaEntity> filter = parse_entity(session.names);
  if (!filter) co_return session.refuse(filter.error());
  const auto quotas =
      co_await client::describe_quotas(session.cluster, *filter, session.deadline());
  if (!quotas) co_return session.fail(quotas.error());
  Table table({"WHO", "KEY", "VALUE"});
  for (const auto& [entity, values] : *quotas)
    for (const auto& [key, value] : values) {
      table.add({words_of(entity), key, text_of(key, value)});
      if (!session.json()) continue;
      boost::json::object object{{"entity", json_of(entity)}, {"key", json_text(key)}};
      object["value"] = value;
      if (is_whole(value)) object["value"] = static_cast<std::uint64_t>(value);
      (void)print_json(session, object);
    }
  if (session.json()) co_return ExitStatus::success;
  if (quotas->empty())
    session.note("no quota is found; `weir quota set --help` shows how to make one");
  else
    (void)session.console.out(table.text());
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> delete_quotas(Session& session) {
  const Result<client::QuotaEntity> entity = parse_entity(session.names);
  if (!entity) co_return session.refuse(entity.error());
  auto quotas = co_await client::describe_quotas(session.cluster, *entity, session.deadline());
  if (!quotas) co_return session.fail(quotas.error());
  const client::QuotaValues& present = (*quotas)[*entity];
  const bool lenient = session.settings.flag("if-exists");
  const Advice advice{.not_found = "`weir quota list` shows what there is"};
  client::QuotaChanges changes;
  for (const Setting& given : session.settings.all("key")) {
    const std::string key = kafka_key(given.text);
    if (present.contains(key))
      changes[key] = std::nullopt;
    else if (!lenient)
      co_return session.fail({ErrorCode::not_found, words_of(*entity) + " has no " + key}, advice);
  }
  if (!session.settings.has("key"))
    for (const auto& [key, value] : present) changes[key] = std::nullopt;
  if (!changes.empty()) co_return co_await alter(session, *entity, std::move(changes));
  if (lenient) co_return ExitStatus::success;
  co_return session.fail({ErrorCode::not_found, words_of(*entity) + " has no quota"}, advice);
}

}  // namespace weir::cli
