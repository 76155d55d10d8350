// The commands that say whether ACLs are checked, and who stands above them. Each prints what
// holds afterwards.
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "cli/json_line.h"
#include "cli/security/acl_selection.h"
#include "cli/security/commands.h"
#include "cli/table.h"
#include "client/acl_admin.h"

namespace weir::cli {
namespace {

std::vector<std::string> principals_of(std::vector<std::string> words) {
  std::ranges::transform(words, words.begin(), principal_of);
  return words;
}

boost::json::array json_texts(const std::vector<std::string>& texts) {
  boost::json::array array;
  for (const std::string& text : texts) array.emplace_back(json_text(text));
  return array;
}

void print(Session& session, const client::Rights& rights) {
  if (session.json()) {
    (void)print_json(session, {{"checked", rights.checked},
                               {"super_users", json_texts(rights.super_users)},
                               {"broker_super_users", json_texts(rights.broker_super_users)}});
    return;
  }
  (void)session.console.out(rights.checked
                                ? "rights are checked\n"
                                : "rights are not checked: every client may do everything\n");
  if (rights.super_users.empty() && rights.broker_super_users.empty()) return;
  Table table({"SUPER USER", "ON"});
  for (const std::string& user : rights.super_users) table.add({user, "all brokers"});
  for (const std::string& user : rights.broker_super_users)
    table.add({user, "this broker, by its option super.users"});
  (void)session.console.out(table.text());
}

rt::Task<ExitStatus> manage(Session& session, client::RightsChange change) {
  if (std::ranges::count(change.add_super_users, "User:") != 0)
    co_return session.refuse({ErrorCode::invalid_argument, "the name of a user is empty"});
  const Result<client::Rights> rights =
      co_await client::manage_rights(session.cluster, std::move(change), session.deadline());
  if (!rights)
    co_return session.fail(rights.error(), {.not_found = "`weir acl status` shows who is"});
  print(session, *rights);
  co_return ExitStatus::success;
}

}  // namespace

rt::Task<ExitStatus> enable_rights(Session& session) {
  client::RightsChange change{.check = true};
  for (const Setting& user : session.settings.all("super-user"))
    change.add_super_users.push_back(principal_of(user.text));
  return manage(session, std::move(change));
}

rt::Task<ExitStatus> disable_rights(Session& session) { return manage(session, {.check = false}); }

rt::Task<ExitStatus> show_rights(Session& session) { return manage(session, {}); }

rt::Task<ExitStatus> add_super_users(Session& session) {
  return manage(session, {.add_super_users = principals_of(session.names)});
}

rt::Task<ExitStatus> remove_super_users(Session& session) {
  return manage(session, {.remove_super_users = principals_of(session.names)});
}

}  // namespace weir::cli
