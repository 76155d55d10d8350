// Fixture: a simulated world with a JetStream model on the host "nats", and a connected client on
// the host "weir". Both processes are killed when it ends, so nothing needs to be stopped; make
// what uses the client with `node.make`.
#pragma once

#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "nats/jetstream.h"
#include "nats/sim/server.h"
#include "rt/sim/file_system.h"
#include "rt/sim/node.h"

namespace weir::nats::sim {

struct Fixture {
  explicit Fixture(ModelOptions options = {}, std::uint64_t seed = 1)
      : world(seed),
        model(server_node.make<Model>(server_node.loop(), options)),
        server(server_node.make<Server>(server_node.loop(), server_node.network(), model)) {
    ENSURE(server.listen({"nats", 4222}).has_value());
    ENSURE(run(client.connect(soon())).has_value());
  }

  static ClientOptions client_options(std::string name = "weir") {
    return {.servers = {{.endpoint = {"nats", 4222}}}, .name = std::move(name)};
  }
  /// Makes a client in any process. It is not connected yet.
  static Client& make_client(rt::sim::SimNode& on, ClientOptions options = client_options()) {
    const ClientContext context{on.loop(),   on.network(), on.random(), on.make<NullLogger>(),
                                &on.files(), &on.workers()};
    return on.make<Client>(context, std::move(options));
  }

  /// Returns a deadline by the clock of `node`.
  MonoTime soon(Duration wait = 5s) const { return node.mono_now() + wait; }

  /// Runs the world until `task` has ended in the process `on`, which takes less than an hour.
  template <class T>
  T run(rt::sim::SimNode& on, rt::Task<T> task) {
    std::optional<std::conditional_t<std::is_void_v<T>, bool, T>> result;
    on.spawn(keep(std::move(task), result));
    ENSURE(world.run_while([&] { return !result.has_value(); }, 1h));
    if constexpr (!std::is_void_v<T>) return std::move(*result);
  }
  template <class T>
  T run(rt::Task<T> task) {
    return run(node, std::move(task));
  }

  rt::sim::SimWorld world;
  rt::sim::SimNode& server_node = world.start_node({.host = "nats"});
  rt::sim::SimNode& node = world.start_node({.host = "weir"});
  Model& model;
  Server& server;
  Client& client = make_client(node);
  JetStream& jetstream = node.make<JetStream>(client);

 private:
  template <class T, class Kept>
  static rt::Task<void> keep(rt::Task<T> task, std::optional<Kept>& result) {
    if constexpr (std::is_void_v<T>) {
      co_await std::move(task);
      result.emplace(true);
    } else {
      result.emplace(co_await std::move(task));
    }
  }
};

}  // namespace weir::nats::sim
