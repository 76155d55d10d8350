#include "app/run_user_in_store.h"

#include "app/load_settings.h"
#include "app/terminal.h"
#include "app/user_in_store.h"
#include "cli/security/commands.h"
#include "cli/security/prompt.h"
#include "rt/asio/loop.h"
#include "rt/asio/signals.h"
#include "rt/asio/workers.h"
#include "rt/scope.h"

namespace weir::app {
namespace {

Result<void> check_options(const cli::Settings& settings) {
  for (const cli::OptionSpec* option : settings.command().all_options()) {
    const std::string_view name = option->name;
    const bool counts =
        name == "store" || name == "log" || name == "cluster-id" || name.ends_with("password-file");
    if (!counts && settings.is_given(name))
      return fail(ErrorCode::invalid_argument,
                  "--" + std::string(name) + " does not go with --store; leave one out");
  }
  return {};
}

rt::Task<void> interrupt_at_signal(rt::asio::SystemSignals& signals, Terminal& terminal) {
  while (co_await signals.wait() != 0) terminal.interrupt();
}

/// Ctrl-C is caught meanwhile, so that the terminal shows what is typed again.
rt::Task<Result<Secret>> get_password(rt::asio::AsioLoop& loop, Terminal& terminal,
                                      const cli::Settings& settings, std::string name) {
  rt::asio::SystemSignals signals(loop);
  rt::Scope scope(loop);
  scope.spawn(interrupt_at_signal(signals, terminal));
  const cli::ReadFile read_file = read_small_file;
  Result<Secret> password = co_await cli::new_password(settings, terminal, read_file, name);
  signals.stop();
  co_await scope.join();
  co_return password;
}

Result<std::string> create(rt::asio::AsioLoop& loop, Terminal& terminal,
                           const cli::Settings& settings, UserInStore user,
                           const cli::Environment& environment) {
  WEIR_TRY(check_options(settings));
  WEIR_TRY(cli::check_new_name(user.name));
  Result<Secret> password =
      rt::asio::block_on(loop, get_password(loop, terminal, settings, user.name));
  if (!password) return std::unexpected(password.error());
  user.password = std::move(*password);
  return create_user_in_store(user, environment);
}

}  // namespace

cli::ExitStatus run_user_in_store(const cli::Settings& settings, const std::string& name,
                                  const cli::Environment& environment) {
  rt::asio::AsioLoop loop;
  rt::asio::ThreadWorkers input("input", 1);
  Terminal terminal(loop, input);
  UserInStore user{.name = name, .store_url = settings.text("store")};
  if (settings.has("log")) user.log_url = settings.text("log");
  if (settings.has("cluster-id")) user.cluster_id = settings.text("cluster-id");
  const Result<std::string> report = create(loop, terminal, settings, std::move(user), environment);
  if (report) {
    (void)terminal.out(*report);
    return terminal.finish(cli::ExitStatus::success);
  }
  if (!report.error().is(ErrorCode::cancelled))
    terminal.err("weir user create: " + report.error().message + "\n");
  return report.error().is(ErrorCode::invalid_argument) ? cli::ExitStatus::usage
                                                        : cli::ExitStatus::failed;
}

}  // namespace weir::app
