#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "base/narrow.h"
#include "cli/json_line.h"
#include "cli/report.h"
#include "cli/security/commands.h"
#include "cli/security/prompt.h"
#include "cli/table.h"
#include "client/user_admin.h"

namespace weir::cli {
namespace {

constexpr Advice kAdvice = {
    .not_found = "`weir user list` shows who there is",
    .already_exists = "`weir user password` changes its password; --if-not-exists accepts this"};

std::unexpected<Error> no_such_user() {
  return fail(ErrorCode::not_found, "there is no such user");
}

client::ItemOutcome outcome_of(const std::string& user, const Result<void>& done) {
  return {user, done ? std::nullopt : std::optional(done.error())};
}

std::string new_salt(rt::Random& random) {
  std::string salt(auth::kSaltBytes, '\0');
  for (char& c : salt) c = static_cast<char>(random.next());
  return salt;
}

/// Returns the mechanisms of the user that the command names; none if there is no such user.
rt::Task<Result<client::UserMechanisms>> mechanisms_now(Session& session) {
  auto users = co_await client::describe_users(session.cluster, session.deadline());
  if (!users) co_return std::unexpected(users.error());
  co_return (*users)[session.names.front()];
}

rt::Task<Result<void>> set_password(Session& session, client::UserMechanisms mechanisms) {
  const std::string& user = session.names.front();
  const Result<Secret> password =
      co_await new_password(session.settings, session.console, session.read_file, user);
  if (!password) co_return std::unexpected(password.error());
  std::string done;
  for (auto [mechanism, iterations] : mechanisms) {
    if (session.settings.has("iterations"))
      iterations = narrow<std::int32_t>(session.settings.integer("iterations"));
    const auth::Salting salting{mechanism, new_salt(session.random),
                                std::clamp(static_cast<std::uint32_t>(iterations),
                                           auth::kIterationsMin, auth::kIterationsMax)};
    Result<void> set = co_await client::set_credential(session.cluster, {user, *password, salting},
                                                       session.deadline());
    if (!set && !done.empty())
      co_return with_context(set.error(), "only " + done + " has the new password");
    if (!set) co_return set;
    done = to_string(mechanism);
  }
  co_return Result<void>();
}

rt::Task<Result<void>> create(Session& session) {
  const Result<client::UserMechanisms> before = co_await mechanisms_now(session);
  if (!before) co_return std::unexpected(before.error());
  if (!before->empty()) co_return fail(ErrorCode::already_exists, "the user exists");
  client::UserMechanisms wanted;
  for (const auth::ScramMechanism each : auth::kScramMechanisms)
    if (!session.settings.has("mechanism") || session.settings.text("mechanism") == to_string(each))
      wanted[each] = auth::kIterationsMin;
  co_return co_await set_password(session, std::move(wanted));
}

rt::Task<Result<void>> change(Session& session) {
  Result<client::UserMechanisms> before = co_await mechanisms_now(session);
  if (!before) co_return std::unexpected(before.error());
  if (before->empty()) co_return no_such_user();
  co_return co_await set_password(session, std::move(*before));
}

rt::Task<Result<void>> remove(Session& session, std::string user,
                              client::UserMechanisms mechanisms) {
  if (mechanisms.empty()) co_return no_such_user();
  for (const auto& [mechanism, iterations] : mechanisms)
    WEIR_CO_TRY(
        co_await client::delete_credential(session.cluster, user, mechanism, session.deadline()));
  co_return Result<void>();
}

}  // namespace

Result<void> check_new_name(std::string_view user) {
  if (user.starts_with("User:"))
    return fail(ErrorCode::invalid_argument, "write the name without User:");
  return auth::check_user_name(user);
}

rt::Task<ExitStatus> create_user(Session& session) {
  const std::string& user = session.names.front();
  if (const Result<void> named = check_new_name(user); !named)
    co_return session.refuse(named.error());
  if (session.settings.is_given("log") || session.settings.is_given("cluster-id"))
    co_return session.refuse({ErrorCode::invalid_argument, "--log and --cluster-id need --store"});
  ReportWords words{.thing = "user", .done = "created", .accepted = {}, .advice = kAdvice};
  if (session.settings.flag("if-not-exists")) words.accepted = ErrorCode::already_exists;
  const Result<void> done = co_await create(session);
  co_return report(session, {outcome_of(user, done)}, words);
}

rt::Task<ExitStatus> change_password(Session& session) {
  const Result<void> done = co_await change(session);
  co_return report(
      session, {outcome_of(session.names.front(), done)},
      {.thing = "user", .done = "changed the password of", .accepted = {}, .advice = kAdvice});
}

rt::Task<ExitStatus> list_users(Session& session) {
  const auto users = co_await client::describe_users(session.cluster, session.deadline());
  if (!users) co_return session.fail(users.error());
  Table table({"USER", "MECHANISMS"});
  for (const auto& [user, mechanisms] : *users) {
    std::string names;
    boost::json::object iterations;
    for (const auto& [mechanism, count] : mechanisms) {
      names.append(names.empty() ? "" : ",").append(to_string(mechanism));
      iterations[to_string(mechanism)] = count;
    }
    table.add({user, names});
    if (session.json())
      (void)print_json(session, {{"user", json_text(user)}, {"iterations", iterations}});
  }
  if (session.json()) co_return ExitStatus::success;
  if (users->empty())
    session.note("there are no users; `weir user create NAME` makes one");
  else
    (void)session.console.out(table.text());
  co_return ExitStatus::success;
}

rt::Task<ExitStatus> delete_users(Session& session) {
  auto users = co_await client::describe_users(session.cluster, session.deadline());
  if (!users) co_return session.fail(users.error());
  std::vector<client::ItemOutcome> outcomes;
  outcomes.reserve(session.names.size());
  for (const std::string& user : session.names)
    outcomes.push_back(outcome_of(user, co_await remove(session, user, (*users)[user])));
  ReportWords words{.thing = "user", .done = "deleted", .accepted = {}, .advice = kAdvice};
  if (session.settings.flag("if-exists")) words.accepted = ErrorCode::not_found;
  co_return report(session, outcomes, words);
}

}  // namespace weir::cli
