// PeerWatch: which brokers of the cluster can no longer be there, by the word of their own machine.
//
// Over a store that charges for requests, signs of life in the log are rare, and a killed broker
// would keep its clients for the whole session time-out. But the kernel of its machine knows at
// once. So a connection without traffic is held to each other broker's advertised address. When it
// breaks and the address then refuses twice within half a second, and goes on to refuse, no process
// listens there any more.
//
// That is no proof: a listener may be closed, a proxy gone, a firewall new. So Membership asks for
// silence in the log as well, and a wrong guess costs its victim a new registration and nothing
// else. Silence, an unreachable network and an address where no connection of this broker ever
// lasted (it may lie behind something that only clients can pass, or that accepts for nobody) mean
// nothing. A broker that drains leaves connections that never asked anything open until all
// requests are answered (Server::drain).
//
// Once a link to a broker has worked, that link is the connection, and the peer address is tried
// only while it is broken. Until then the address for clients is watched, with these exceptions:
// brokers that share one, which cannot be told apart; addresses that mean the own machine, where
// somebody else may listen; and those with another protocol than plaintext, where something in
// front of the broker may listen. Used on one loop; `stop`, then `join`.
#pragma once

#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "api/catalog.h"
#include "peers/mesh.h"
#include "rt/scope.h"
#include "rt/stream.h"

namespace weir::engine {

class PeerWatch {
 public:
  PeerWatch(rt::Loop& loop, rt::Network& network) : loop_(loop), network_(network), scope_(loop) {}

  /// `mesh` outlives the last call of `watch`, and may be null.
  void use_links(peers::Mesh* mesh) { mesh_ = mesh; }
  /// From now on these brokers are watched, but for `self`, and no others.
  void watch(const std::vector<api::BrokerInfo>& brokers, Incarnation self);
  /// Returns since when the broker's address refuses. That takes a connection that lasted and
  /// broke, and then only refusals: at least two, and one just now.
  std::optional<MonoTime> refuses_since(Incarnation broker) const;

  /// Forgets all brokers, and ignores later calls of `watch`.
  void stop();
  rt::Task<void> join() { return scope_.join(); }

 private:
  struct Peer {
    Peer(rt::Loop& loop, rt::Endpoint address) : at(std::move(address)), wake(loop) {}
    rt::Endpoint at;
    /// The stream is null while a connection is being made.
    std::unique_ptr<rt::Stream> stream;
    /// A connection lasted.
    bool reached = false;
    /// `at` is the peer address, and this says whether the link to it works.
    std::optional<bool> linked;
    int refusals = 0;
    MonoTime first_refusal{};
    MonoTime last_refusal{};
    bool dropped = false;
    rt::Event wake;
  };
  std::shared_ptr<Peer> add(Incarnation broker, const api::BrokerEndpoint& at);
  void note_link(const api::BrokerInfo& broker);
  rt::Task<void> follow(std::shared_ptr<Peer> peer);
  /// One connection, from the attempt to its end; gives the pause before the next one.
  rt::Task<Duration> visit(Peer& peer);
  Duration refused(Peer& peer) const;
  static void drop(Peer& peer);

  rt::Loop& loop_;
  rt::Network& network_;
  peers::Mesh* mesh_ = nullptr;
  /// Tasks hold the peer too, which may be dropped meanwhile.
  std::unordered_map<Incarnation, std::shared_ptr<Peer>> peers_;
  bool stopping_ = false;
  rt::Scope scope_;
};

}  // namespace weir::engine
