// `weir acl create`, `list` and `delete`. Filters are applied here, and a deletion names each ACL,
// so that nothing goes which was not shown.
#include <algorithm>
#include <boost/json/object.hpp>
#include <set>
#include <tuple>

#include "cli/json_line.h"
#include "cli/security/acl_selection.h"
#include "cli/security/commands.h"
#include "cli/security/prompt.h"
#include "cli/table.h"
#include "client/acl_admin.h"

namespace weir::cli {
namespace {

using Acls = std::vector<auth::Acl>;

/// `done` becomes a field in JSON, for the commands that change something.
void print(Session& session, Acls acls, std::optional<bool> done) {
  std::ranges::sort(acls, {}, [](const auth::Acl& acl) {
    return std::tie(acl.principal, acl.type, acl.name, acl.pattern, acl.permission, acl.operation,
                    acl.host);
  });
  Table table({"PRINCIPAL", "PERMISSION", "OPERATION", "TYPE", "NAME", "PATTERN", "HOST"});
  for (const auth::Acl& acl : acls) {
    const std::string permission = acl.permission == auth::Permission::allow ? "allow" : "deny";
    const std::string pattern = acl.pattern == auth::Pattern::literal ? "literal" : "prefixed";
    const std::string operation(to_string(acl.operation));
    const std::string type(to_string(acl.type));
    table.add({acl.principal, permission, operation, type, acl.name, pattern, acl.host});
    if (!session.json()) continue;
    boost::json::object object{{"principal", json_text(acl.principal)},
                               {"permission", json_text(permission)},
                               {"operation", json_text(operation)},
                               {"type", json_text(type)},
                               {"name", json_text(acl.name)},
                               {"pattern", json_text(pattern)},
                               {"host", json_text(acl.host)}};
    if (done) object["done"] = *done;
    (void)print_json(session, object);
  }
  if (!session.json()) (void)session.console.out(table.text());
}

/// Whether the same words would create all of these. If not, they may be more than was meant.
bool are_spelt_out(const AclSelection& selection, const Acls& found) {
  const Result<Acls> spelt = acls_of(selection);
  if (!spelt) return false;
  std::set<std::string> keys;
  for (const auth::Acl& acl : *spelt) keys.insert(key_of(acl));
  return std::ranges::all_of(found,
                             [&](const auth::Acl& acl) { return keys.contains(key_of(acl)); });
}

/// Shows the ACLs, and asks whether they are to go.
rt::Task<Result<void>> get_leave(Session& session, const Acls& found) {
  print(session, found, false);
  const std::string count = counted(found.size(), "ACL");
  if (!session.console.is_interactive())
    co_return fail(ErrorCode::invalid_argument,
                   "the filter finds " + count + "; nothing is deleted without --yes");
  const Result<bool> agreed = co_await confirm(session.console, "Delete " + count + "?");
  if (!agreed) co_return std::unexpected(agreed.error());
  if (!*agreed) co_return fail(ErrorCode::invalid_argument, "nothing is deleted");
  co_return Result<void>();
}

}  // namespace

rt::Task<ExitStatus> create_acls(Session& session) {
  const Result<AclSelection> selection = read_selection(session.settings, session.names);
  if (!selection) co_return session.refuse(selection.error());
  const Result<Acls> acls = acls_of(*selection);
  if (!acls) co_return session.refuse(acls.error());
  const bool for_real = !session.settings.flag("dry-run");
  if (for_real) {
    const Result<void> done =
        co_await client::create_acls(session.cluster, *acls, session.deadline());
    if (!done) co_return session.fail(done.error());
  }
  print(session, *acls, for_real);
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> list_acls(Session& session) {
  const Result<AclSelection> selection = read_selection(session.settings, session.names);
  if (!selection) co_return session.refuse(selection.error());
  Result<Acls> acls = co_await client::describe_acls(session.cluster, session.deadline());
  if (!acls) co_return session.fail(acls.error());
  std::erase_if(*acls, [&](const auth::Acl& acl) { return !bears_on(acl, *selection); });
  if (acls->empty() && !session.json())
    session.note("no ACL is found; `weir acl create --help` shows how to make one");
  else
    print(session, std::move(*acls), std::nullopt);
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> delete_acls(Session& session) {
  const Settings& settings = session.settings;
  const Result<AclSelection> selection = read_selection(settings, session.names);
  if (!selection) co_return session.refuse(selection.error());
  Result<Acls> found = co_await client::describe_acls(session.cluster, session.deadline());
  if (!found) co_return session.fail(found.error());
  std::erase_if(*found, [&](const auth::Acl& acl) { return !names(*selection, acl); });
  if (found->empty() && settings.flag("if-exists")) co_return ExitStatus::success;
  if (found->empty())
    co_return session.fail({ErrorCode::not_found, "the filter finds no ACL"},
                           {.not_found = "`weir acl list` shows what there is"});
  if (settings.flag("dry-run")) {
    print(session, *found, false);
    co_return ExitStatus::success;
  }
  const bool asks = !settings.flag("yes") && !are_spelt_out(*selection, *found);
  Result<void> done;
  if (asks) done = co_await get_leave(session, *found);
  if (done) done = co_await client::delete_acls(session.cluster, *found, session.deadline());
  if (!done) co_return session.fail(done.error());
  if (!asks || session.json()) print(session, *found, true);
  if (!session.json()) (void)session.console.out("deleted " + counted(found->size(), "ACL") + "\n");
  co_return ExitStatus::success;
}

}  // namespace weir::cli
