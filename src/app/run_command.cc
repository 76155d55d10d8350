#include "app/run_command.h"

#include <cstdlib>
#include <functional>

#include "app/load_settings.h"
#include "app/terminal.h"
#include "cli/printable.h"
#include "cli/security/client_settings.h"
#include "cli/security/prompt.h"
#include "rt/asio/loop.h"
#include "rt/asio/network.h"
#include "rt/asio/random.h"
#include "rt/asio/signals.h"
#include "rt/asio/workers.h"
#include "rt/tls/network.h"

namespace weir::app {
namespace {

constexpr std::size_t kResolverThreads = 2;

/// What both kinds of commands are, to this file.
struct Invoked {
  const cli::CommandSpec& spec;
  bool drains = false;
  std::function<rt::Task<cli::ExitStatus>(cli::Session&, rt::Network&)> run;
};

struct Running {
  const Invoked& command;
  const cli::Settings& settings;
  const std::vector<std::string>& names;
  rt::Loop& loop;
  rt::Network& network;
  Terminal& terminal;
  rt::asio::SystemSignals& signals;
  /// There is no cluster while a password is asked for.
  client::Cluster* cluster = nullptr;

  void note(const std::string& sentence) const {
    terminal.err("weir " + std::string(command.spec.path) + ": " + cli::printable(sentence) + "\n");
  }
  cli::ExitStatus refuse(const Error& error) const {
    if (error.is(ErrorCode::cancelled)) return cli::ExitStatus::failed;
    note(error.message);
    return cli::ExitStatus::usage;
  }
};

/// The first signal ends the input of a command that drains; the next one ends the command in
/// order, and one more ends it at once, for a connect to a silent host takes its time.
rt::Task<void> watch_signals(Running& running) {
  bool drains = running.command.drains;
  while (co_await running.signals.wait() != 0) {
    running.terminal.interrupt();
    if (!running.cluster) continue;
    if (running.cluster->is_shut()) std::_Exit(static_cast<int>(cli::ExitStatus::failed));
    if (!drains) running.cluster->shut();
    drains = false;
  }
}

rt::Task<Result<void>> complete_password(Terminal& terminal, client::Credentials& credentials) {
  if (credentials.password.empty() && terminal.is_interactive()) {
    Result<Secret> typed = co_await cli::ask_password(
        terminal, "Password of " + cli::printable(credentials.user) + ": ");
    if (!typed) co_return std::unexpected(typed.error());
    credentials.password = std::move(*typed);
  }
  if (!credentials.password.empty()) co_return Result<void>();
  co_return fail(ErrorCode::invalid_argument,
                 "there is no password for " + credentials.user +
                     "; give --user with --password-file or WEIR_PASSWORD");
}

rt::Task<cli::ExitStatus> run_in_session(Running& running) {
  Result<cli::ClientSettings> client = cli::client_settings(running.settings, read_small_file);
  if (!client) co_return running.refuse(client.error());
  for (const std::string& sentence : client->notes) running.note(sentence);
  std::optional<rt::tls::ClientNetwork> with_tls;
  if (client->tls) {
    auto context = rt::tls::Context::for_client(client->tls->material, client->tls->rules);
    if (!context) co_return running.refuse(context.error());
    with_tls.emplace(running.network, std::move(*context));
  }
  if (auto& credentials = client->cluster.credentials) {
    const Result<void> complete = co_await complete_password(running.terminal, *credentials);
    if (!complete) co_return running.refuse(complete.error());
  }
  rt::Network& network = with_tls ? *with_tls : running.network;
  rt::asio::SystemRandom random;
  client::Cluster cluster(running.loop, network, random, std::move(client->cluster));
  cli::Session session{.settings = running.settings,
                       .names = running.names,
                       .console = running.terminal,
                       .cluster = cluster,
                       .random = random,
                       .read_file = read_small_file};
  running.cluster = &cluster;
  const cli::ExitStatus status = co_await running.command.run(session, network);
  running.cluster = nullptr;
  co_await cluster.close();
  co_return status;
}

rt::Task<cli::ExitStatus> run(Running& running) {
  rt::Scope scope(running.loop);
  scope.spawn(watch_signals(running));
  const cli::ExitStatus status = co_await run_in_session(running);
  running.signals.stop();
  co_await scope.join();
  co_return status;
}

cli::ExitStatus run_invoked(const Invoked& command, const cli::Settings& settings,
                            const std::vector<std::string>& names) {
  rt::asio::AsioLoop loop;
  rt::asio::ThreadWorkers resolvers("resolver", kResolverThreads);
  rt::asio::ThreadWorkers input("input", 1);
  rt::asio::AsioNetwork network(resolvers);
  Terminal terminal(loop, input);
  rt::asio::SystemSignals signals(loop);
  Running running{command, settings, names, loop, network, terminal, signals};
  return terminal.finish(rt::asio::block_on(loop, run(running)));
}

}  // namespace

cli::ExitStatus run_command(const cli::Command& command, const cli::Settings& settings,
                            const std::vector<std::string>& names) {
  auto run = [&command](cli::Session& session, rt::Network&) { return command.run(session); };
  return run_invoked({command.spec, command.drains, run}, settings, names);
}

cli::ExitStatus run_perf_command(const cli::PerfCommand& command, const cli::Settings& settings,
                                 const std::vector<std::string>& names) {
  return run_invoked({command.spec, false, command.run}, settings, names);
}

}  // namespace weir::app
