#include "cli/feature_commands.h"

#include <algorithm>
#include <boost/json/object.hpp>

#include "base/narrow.h"
#include "base/units.h"
#include "cli/json_line.h"
#include "cli/limits.h"
#include "cli/table.h"
#include "client/admin_client.h"

namespace weir::cli {
namespace {

constexpr std::string_view kWeirVersion = "weir.version";

const client::Feature* weir_version(const std::vector<client::Feature>& features) {
  const auto found = std::ranges::find(features, kWeirVersion, &client::Feature::name);
  return found == features.end() ? nullptr : &*found;
}

rt::Task<std::vector<BrokerLevel>> ask_each_broker(Session& session) {
  std::vector<BrokerLevel> all;
  if (!co_await session.cluster.refresh_brokers(session.deadline())) co_return all;
  for (const client::BrokerMetadata& broker : session.cluster.brokers())
    all.push_back({.broker = broker});
  client::AdminClient admin(session.cluster);
  for (BrokerLevel& each : all) {
    auto features = co_await admin.describe_features(each.broker.id,
                                                     session.cluster.loop().now() + kExtrasWaitMax);
    if (const client::Feature* own = features ? weir_version(*features) : nullptr)
      each.level_max = own->level_max;
  }
  co_return all;
}

/// Raises the level and returns the previous one.
rt::Task<Result<std::int16_t>> raise_to(Session& session, std::int16_t level) {
  client::AdminClient admin(session.cluster);
  auto features = co_await admin.describe_features(std::nullopt, session.deadline());
  if (!features) co_return std::unexpected(features.error());
  const client::Feature* own = weir_version(*features);
  if (!own)
    co_return fail(ErrorCode::precondition,
                   "the cluster has no feature weir.version; is it one of weir?");
  if (level < own->level)
    co_return fail(ErrorCode::precondition, "weir.version is " + std::to_string(own->level) +
                                                ", and there is no way back to a lower level");
  Result<void> raised = co_await admin.raise_feature(own->name, level, session.deadline());
  if (raised) co_return own->level;
  if (!raised.error().is(ErrorCode::precondition)) co_return std::unexpected(raised.error());
  session.note(raised.error().message);
  co_return fail(ErrorCode::precondition,
                 what_holds_back(co_await ask_each_broker(session), level));
}

}  // namespace

std::string what_holds_back(const std::vector<BrokerLevel>& brokers, std::int16_t level) {
  std::string text = "nothing has changed; every registered broker must know level " +
                     std::to_string(level) + ".\n";
  for (const auto& [broker, level_max] : brokers) {
    if (level_max && *level_max >= level) continue;
    text += "  broker " + std::to_string(broker.id.value) + " at " + broker.at.text();
    text += level_max ? " knows levels up to " + std::to_string(*level_max) + "\n"
                      : " does not answer\n";
  }
  return text +
         "Restart old brokers with a newer weir, or stop them, then try again. One that was killed "
         "stays registered until its session ends (broker.session.timeout.ms)";
}

rt::Task<ExitStatus> describe_features(Session& session) {
  client::AdminClient admin(session.cluster);
  auto features = co_await admin.describe_features(std::nullopt, session.deadline());
  if (!features) co_return session.fail(features.error());
  Table table({"FEATURE", "LEVEL", "HIGHEST"});
  for (const client::Feature& feature : *features) {
    table.add({feature.name, std::to_string(feature.level), std::to_string(feature.level_max)});
    if (session.json())
      (void)print_json(session, {{"feature", json_text(feature.name)},
                                 {"level", feature.level},
                                 {"highest", feature.level_max}});
  }
  if (session.json()) co_return ExitStatus::success;
  (void)session.console.out(table.text());
  if (const client::Feature* own = weir_version(*features); own && own->level < own->level_max)
    session.note("once all brokers are upgraded, `weir feature raise " +
                 std::to_string(own->level_max) + "` raises weir.version; there is no way back");
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> raise_feature(Session& session) {
  const std::int64_t level = parse_integer(session.names.front()).value_or(0);
  if (level < 1 || level > INT16_MAX)
    co_return session.refuse(
        {ErrorCode::invalid_argument,
         "'" + session.names.front() + "' is no level; `weir feature describe` shows the highest"});
  Result<std::int16_t> before = co_await raise_to(session, narrow<std::int16_t>(level));
  if (!before) co_return session.fail(before.error());
  if (session.json())
    (void)print_json(session,
                     {{"feature", json_text(kWeirVersion)}, {"before", *before}, {"level", level}});
  else if (*before == level)
    (void)session.console.out("weir.version is " + std::to_string(level) + " already\n");
  else
    (void)session.console.out("raised weir.version from " + std::to_string(*before) + " to " +
                              std::to_string(level) +
                              "; there is no way back: programs that do not know this level can no "
                              "longer use the store\n");
  co_return ExitStatus::success;
}

}  // namespace weir::cli
