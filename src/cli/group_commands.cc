// weir group list, describe, delete and lag; reset is in group_reset.cc.
#include "cli/group_commands.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <iterator>
#include <set>

#include "cli/json_line.h"
#include "cli/report.h"
#include "cli/table.h"
#include "client/group_admin.h"
#include "client/group_offsets.h"
#include "client/partition_admin.h"

namespace weir::cli {
namespace {

namespace json = boost::json;

std::string dash_if_empty(std::string text) { return text.empty() ? "-" : text; }

json::object member_json(const client::GroupMemberInfo& member) {
  json::array assignment;
  for (const client::TopicPartition& at : member.assignment)
    assignment.push_back(
        json::object{{"topic", json_text(at.topic)}, {"partition", at.partition.value}});
  json::object out{{"member", json_text(member.id)},
                   {"instance", nullptr},
                   {"client_id", json_text(member.client_id)},
                   {"host", json_text(member.host)},
                   {"assignment", std::move(assignment)}};
  if (member.instance_id) out["instance"] = json_text(*member.instance_id);
  return out;
}

Result<void> print_group(Session& session, const client::GroupDescription& group) {
  if (session.json()) {
    json::array members;
    for (const auto& member : group.members) members.push_back(member_json(member));
    return print_json(session, {{"group", json_text(group.group)},
                                {"type", json_text(group.type)},
                                {"state", json_text(group.state)},
                                {"assignor", json_text(group.assignor)},
                                {"members", std::move(members)}});
  }
  std::string out = group.group + "\n  type: " + group.type + "\n  state: " + group.state +
                    "\n  assignor: " + dash_if_empty(group.assignor) + "\n";
  Table table({"  MEMBER", "INSTANCE", "CLIENT", "HOST", "PARTITIONS"});
  for (const auto& member : group.members)
    table.add({"  " + member.id, member.instance_id.value_or("-"), dash_if_empty(member.client_id),
               dash_if_empty(member.host), dash_if_empty(partitions_text(member.assignment))});
  return session.console.out(out + (group.members.empty() ? "" : table.text()));
}

struct LagRow {
  client::TopicPartition at;
  Offset committed{-1};
  client::OffsetRange range;
  std::string member;

  /// What is there and unread: deleted records do not count, and without a commit all others do.
  std::int64_t lag() const {
    return std::max<std::int64_t>(range.end.value - std::max(committed, range.start).value, 0);
  }
};

/// One row for each partition of the topics of which the group has committed or been given any.
rt::Task<Result<std::vector<LagRow>>> lag_of(Session& session, std::string name) {
  client::GroupAdmin admin(session.cluster);
  auto group = co_await admin.describe(name, session.deadline());
  if (!group) co_return std::unexpected(group.error());
  client::GroupClient client(session.cluster, name);
  auto committed = co_await client::fetch_offsets(client, session.deadline());
  if (!committed) co_return std::unexpected(committed.error());
  std::map<client::TopicPartition, LagRow> rows;
  for (const auto& [at, offset] : *committed) rows[at].committed = offset;
  for (const auto& member : group->members)
    for (const auto& at : member.assignment) rows[at].member = member.id;
  std::set<std::string> topics;
  for (const auto& [at, row] : rows) topics.insert(at.topic);
  std::vector<client::TopicPartition> partitions;
  for (const std::string& each : topics) {
    auto topic = co_await session.cluster.topic(each, session.deadline());
    // Offsets outlive a topic by a moment.
    if (!topic && topic.error().is(ErrorCode::not_found)) continue;
    if (!topic) co_return std::unexpected(topic.error());
    std::ranges::move(client::partitions_of(*topic), std::back_inserter(partitions));
  }
  auto ranges =
      co_await client::offset_ranges(session.cluster, std::move(partitions), session.deadline());
  if (!ranges) co_return std::unexpected(ranges.error());
  std::vector<LagRow> out;
  out.reserve(ranges->size());
  for (const auto& [at, range] : *ranges)
    out.push_back({at, rows[at].committed, range, rows[at].member});
  co_return out;
}

void print_lag(Session& session, const std::string& group, const std::vector<LagRow>& rows) {
  Table table({"GROUP", "TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER"});
  for (const LagRow& row : rows) {
    const bool known = row.committed.value >= 0;
    table.add({group, row.at.topic, std::to_string(row.at.partition.value),
               known ? std::to_string(row.committed.value) : "-",
               std::to_string(row.range.end.value), std::to_string(row.lag()),
               dash_if_empty(row.member)});
    if (!session.json()) continue;
    json::object object{{"group", json_text(group)},
                        {"topic", json_text(row.at.topic)},
                        {"partition", row.at.partition.value},
                        {"committed", nullptr},
                        {"end", row.range.end.value},
                        {"lag", row.lag()},
                        {"member", nullptr}};
    if (known) object["committed"] = row.committed.value;
    if (!row.member.empty()) object["member"] = json_text(row.member);
    (void)print_json(session, object);
  }
  if (!session.json()) (void)session.console.out(table.text());
}

constexpr Advice kAdvice = {
    .not_found = "`weir group list` shows what there is",
    .precondition = "stop the group's members first; `weir group describe` shows them"};

rt::Task<ExitStatus> show_lag_of_all(Session& session) {
  client::GroupAdmin admin(session.cluster);
  auto groups = co_await admin.list(session.deadline());
  if (!groups) co_return session.fail(groups.error());
  ExitStatus status = ExitStatus::success;
  Table table({"GROUP", "STATE", "PARTITIONS", "LAG"});
  for (const client::GroupListing& group : *groups) {
    auto rows = co_await lag_of(session, group.group);
    if (!rows) {
      // One that was deleted since it was listed is no failure.
      if (!rows.error().is(ErrorCode::not_found))
        status = session.fail(with_context(rows.error(), group.group).error());
      if (client::is_retriable(rows.error())) break;
      continue;
    }
    std::int64_t lag = 0;
    for (const LagRow& row : *rows) lag += row.lag();
    table.add({group.group, dash_if_empty(group.state), std::to_string(rows->size()),
               std::to_string(lag)});
    if (session.json())
      (void)print_json(session, {{"group", json_text(group.group)},
                                 {"state", json_text(group.state)},
                                 {"partitions", rows->size()},
                                 {"lag", lag}});
  }
  if (!session.json()) (void)session.console.out(table.text());
  co_return status;
}

}  // namespace

rt::Task<ExitStatus> list_groups(Session& session) {
  client::GroupAdmin admin(session.cluster);
  auto groups = co_await admin.list(session.deadline());
  if (!groups) co_return session.fail(groups.error());
  Table table({"GROUP", "TYPE", "STATE", "PROTOCOL"});
  for (const client::GroupListing& group : *groups) {
    table.add({group.group, dash_if_empty(group.type), dash_if_empty(group.state),
               dash_if_empty(group.protocol_type)});
    if (session.json())
      (void)print_json(session, {{"group", json_text(group.group)},
                                 {"type", json_text(group.type)},
                                 {"state", json_text(group.state)},
                                 {"protocol_type", json_text(group.protocol_type)}});
  }
  if (!session.json()) (void)session.console.out(table.text());
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> describe_groups(Session& session) {
  client::GroupAdmin admin(session.cluster);
  std::vector<std::string> names = session.names;
  if (names.empty()) {
    auto groups = co_await admin.list(session.deadline());
    if (!groups) co_return session.fail(groups.error());
    for (const client::GroupListing& group : *groups) names.push_back(group.group);
  }
  ExitStatus status = ExitStatus::success;
  for (const std::string& name : names) {
    auto group = co_await admin.describe(name, session.deadline());
    if (group)
      (void)print_group(session, *group);
    else
      status = session.fail(group.error(), kAdvice);
  }
  co_return status;
}

rt::Task<ExitStatus> delete_groups(Session& session) {
  client::GroupAdmin admin(session.cluster);
  std::vector<client::ItemOutcome> outcomes;
  for (const std::string& name : session.names) {
    Result<void> removed = co_await admin.remove(name, session.deadline());
    client::ItemOutcome& item = outcomes.emplace_back();
    item.name = name;
    if (!removed) item.error = removed.error();
  }
  ReportWords words{.thing = "group", .done = "deleted", .accepted = {}, .advice = kAdvice};
  if (session.settings.flag("if-exists")) words.accepted = ErrorCode::not_found;
  co_return report(session, outcomes, words);
}

rt::Task<ExitStatus> show_lag(Session& session) {
  if (session.names.empty()) co_return co_await show_lag_of_all(session);
  ExitStatus status = ExitStatus::success;
  for (const std::string& name : session.names) {
    auto rows = co_await lag_of(session, name);
    if (rows)
      print_lag(session, name, *rows);
    else
      status = session.fail(rows.error(), kAdvice);
  }
  co_return status;
}

}  // namespace weir::cli
