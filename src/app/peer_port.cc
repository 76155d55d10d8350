#include "app/peer_port.h"

#include "api/peer_endpoint.h"
#include "app/broker_setup.h"

namespace weir::app {
namespace {

/// Links have a pool of their own, because producers that wait for a commit may fill all of theirs.
constexpr std::size_t kPoolPercent = 8;

rt::Task<Whereabouts> whereabouts(Storage& storage, std::vector<ReadyListener> for_clients) {
  // Brokers whose store is a directory share a machine, also if their log is in NATS.
  const bool is_shared = storage.witness() || storage.has_log_in_nats();
  Whereabouts where{.log = is_shared ? LogPlace::directory : LogPlace::memory,
                    .host_name = host_name()};
  where.client_hosts.reserve(for_clients.size());
  for (const ReadyListener& listener : for_clients) where.client_hosts.push_back(listener.at.host);
  if (RemoteStorage* bucket = storage.bucket_of_log()) {
    where.log = LogPlace::bucket;
    where.toward_bucket = co_await bucket->local_address();
  }
  co_return where;
}

}  // namespace

PeerPort::PeerPort(Parts parts, PeerOptions options, std::size_t memory_bytes)
    : parts_(parts),
      options_(std::move(options)),
      pool_("peers", memory_bytes / 100 * kPoolPercent) {}

Result<void> PeerPort::listen(const rt::Endpoint& at) {
  auto listener = parts_.network.listen(parts_.loop, at);
  if (!listener)
    return fail(listener.error().code, "the port for other brokers: " + listener.error().message +
                                           "; choose another with --peer, or give --peer off");
  listener_ = std::move(*listener);
  return {};
}

Result<void> PeerPort::bind() { return options_.at ? listen(*options_.at) : Result<void>(); }

rt::Task<Result<void>> PeerPort::open(Storage& storage, std::vector<ReadyListener> for_clients,
                                      std::vector<api::BrokerEndpoint>& endpoints) {
  const Whereabouts where = co_await whereabouts(storage, std::move(for_clients));
  if (!listener_) {
    const std::optional<std::string> host = default_peer_host(where);
    if (options_.off || !host) co_return Result<void>{};
    // Nobody asked for this port, and the broker can do without it.
    if (const Result<void> bound = listen({*host, 0}); !bound) {
      parts_.logger.warn("peer_address_left_out", {{"why", bound.error().message}});
      co_return Result<void>{};
    }
  }
  Result<rt::tls::Context> context = rt::tls::Context::with_fresh_key();
  if (!context) co_return with_context(context.error(), "links need TLS, unless --peer is off");
  guard_.emplace(std::move(*context));
  mesh_.emplace(peers::LinkMesh::Parts{.loop = parts_.loop,
                                       .network = parts_.network,
                                       .listener = *listener_,
                                       .logger = parts_.logger,
                                       .metrics = parts_.metrics,
                                       .pool = pool_,
                                       .guard = *guard_});
  const rt::Endpoint at = advertised_peer_address(options_, listener_->local(), where);
  parts_.logger.info("peer_port", {{"bound", listener_->local().text()}, {"address", at.text()}});
  endpoints.push_back(api::peer_endpoint(at, guard_->key()));
  co_return Result<void>{};
}

}  // namespace weir::app
