// weir topic create, alter and delete.
#include "cli/topic_commands.h"

#include <algorithm>

#include "base/narrow.h"
#include "cli/report.h"
#include "client/admin_client.h"

namespace weir::cli {
namespace {

rt::Task<Result<void>> alter_one(Session& session, std::string name,
                                 std::vector<client::ConfigChange> changes) {
  client::AdminClient admin(session.cluster);
  if (session.settings.has("partitions")) {
    auto count = narrow<std::int32_t>(session.settings.integer("partitions"));
    WEIR_CO_TRY(co_await admin.grow_topic(name, count, session.deadline()));
  }
  if (!changes.empty())
    WEIR_CO_TRY(
        co_await admin.alter_configs({.name = name}, std::move(changes), session.deadline()));
  co_return Result<void>();
}

}  // namespace

rt::Task<ExitStatus> create_topics(Session& session) {
  auto configs = config_pairs(session.settings);
  if (!configs) co_return session.refuse(configs.error());
  std::vector<client::NewTopic> topics;
  for (const std::string& name : session.names) {
    client::NewTopic& topic = topics.emplace_back();
    topic.name = name;
    topic.configs = *configs;
    if (session.settings.has("partitions"))
      topic.partitions = narrow<std::int32_t>(session.settings.integer("partitions"));
    if (session.settings.has("replication-factor"))
      topic.replication_factor =
          narrow<std::int16_t>(session.settings.integer("replication-factor"));
  }
  client::AdminClient admin(session.cluster);
  auto outcomes = co_await admin.create_topics(std::move(topics), session.deadline());
  if (!outcomes) co_return session.fail(outcomes.error());
  std::optional<ErrorCode> accepted;
  if (session.settings.flag("if-not-exists")) accepted = ErrorCode::already_exists;
  co_return report(session, *outcomes, {"topic", "created", accepted, {}});
}

/// A setting without --config is taken for one more topic.
std::string nothing_to_alter(const std::vector<std::string>& names) {
  const auto setting = std::ranges::find_if(
      names, [](const std::string& name) { return name.find('=') != std::string::npos; });
  if (setting != names.end()) return "'" + *setting + "' is no topic; write --config " + *setting;
  return "nothing to alter; give --partitions, --config or --delete-config";
}

rt::Task<ExitStatus> alter_topics(Session& session) {
  auto configs = config_pairs(session.settings);
  if (!configs) co_return session.refuse(configs.error());
  std::vector<client::ConfigChange> changes;
  for (auto& [key, value] : *configs) changes.emplace_back(key, value);
  for (const Setting& key : session.settings.all("delete-config"))
    changes.emplace_back(key.text, std::nullopt);
  if (changes.empty() && !session.settings.has("partitions"))
    co_return session.refuse({ErrorCode::invalid_argument, nothing_to_alter(session.names)});
  std::vector<client::ItemOutcome> outcomes;
  for (const std::string& name : session.names) {
    Result<void> altered = co_await alter_one(session, name, changes);
    client::ItemOutcome& item = outcomes.emplace_back();
    item.name = name;
    if (!altered) item.error = altered.error();
  }
  co_return report(session, outcomes, {"topic", "altered", std::nullopt, {}});
}

rt::Task<ExitStatus> delete_topics(Session& session) {
  client::AdminClient admin(session.cluster);
  auto outcomes = co_await admin.delete_topics(session.names, session.deadline());
  if (!outcomes) co_return session.fail(outcomes.error());
  std::optional<ErrorCode> accepted;
  if (session.settings.flag("if-exists")) accepted = ErrorCode::not_found;
  co_return report(session, *outcomes, {"topic", "deleted", accepted, {}});
}

}  // namespace weir::cli
