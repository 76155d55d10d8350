#include "peers/link_mesh.h"

#include <algorithm>
#include <utility>

namespace weir::peers {

LinkMesh::LinkMesh(Parts parts)
    : listener_(parts.listener),
      report_(parts.loop, parts.logger, parts.metrics),
      parts_{.loop = parts.loop,
             .network = parts.network,
             .logger = parts.logger,
             .pool = parts.pool,
             .guard = parts.guard,
             .report = report_},
      admission_(parts_),
      scope_(parts.loop) {}

void LinkMesh::serve(Kind kind, Handler handler) {
  handlers_.at(number_of(kind)) = std::move(handler);
}

void LinkMesh::start(Directory& directory) {
  ENSURE(parts_.directory == nullptr);
  parts_.directory = &directory;
  scope_.spawn(accept_all());
}

void LinkMesh::stop() {
  stopped_ = true;
  listener_.close();
  for (const auto& [broker, link] : outbound_) link->stop();
  for (Inbound& link : inbound_) link.stop();
}

// --- calling ---

rt::Task<Result<SharedBytes>> LinkMesh::call(Incarnation to, Kind kind, BytesChain message,
                                             MonoTime deadline) {
  Result<SharedBytes> outcome = co_await ask(to, kind, std::move(message), deadline);
  if (!outcome && !outcome.error().is(ErrorCode::precondition)) report_.count_failed_call(kind);
  co_return outcome;
}

rt::Task<Result<SharedBytes>> LinkMesh::ask(Incarnation to, Kind kind, BytesChain message,
                                            MonoTime deadline) {
  const Result<Outbound*> link = link_for(to, message);
  if (!link) co_return std::unexpected(link.error());
  const auto call = (*link)->call(kind, std::move(message));
  if (!call) co_return std::unexpected(call.error());
  co_await (*call)->ended.wait_until(deadline);
  if ((*call)->outcome) co_return std::move(*(*call)->outcome);
  co_return fail(ErrorCode::timed_out, "the other broker did not answer in time");
}

void LinkMesh::tell(Incarnation to, Kind kind, BytesChain message) {
  const Result<Outbound*> link = link_for(to, message);
  if (!link || !(*link)->tell(kind, std::move(message))) report_.count_dropped();
}

bool LinkMesh::reachable(Incarnation broker) const {
  const auto found = outbound_.find(broker);
  return found == outbound_.end() || found->second->is_past() || found->second->reachable();
}

bool LinkMesh::keep_link(Incarnation broker) {
  const Result<Outbound*> link = link_for(broker, {});
  return link && (*link)->keep();
}

Result<Outbound*> LinkMesh::link_for(Incarnation to, const BytesChain& message) {
  if (stopped_) return fail(ErrorCode::cancelled, "this broker stops");
  if (message.size() > kMessageBytesMax)
    return fail(ErrorCode::unavailable, "the message is too large for a link");
  const Directory* directory = parts_.directory;
  std::optional<Address> address = directory ? directory->address_of(to) : std::nullopt;
  if (!address) return fail(ErrorCode::unavailable, "no such broker takes calls");
  const auto found = outbound_.find(to);
  if (found != outbound_.end() && !found->second->is_past()) return found->second;
  // A broker that has just deregistered may still use its links, but would be refused a new one.
  if (!directory->address_of(directory->self()))
    return fail(ErrorCode::unavailable, "this broker is not registered with a peer address");
  if (found != outbound_.end()) found->second->stop();
  auto link = std::make_unique<Outbound>(parts_, to, std::move(*address));
  Outbound* made = outbound_[to] = link.get();
  scope_.spawn(run_outbound(to, std::move(link)));
  return made;
}

/// A link that fails at once is still there when this suspends, because it waits for its retry.
rt::Task<void> LinkMesh::run_outbound(Incarnation to, std::unique_ptr<Outbound> link) {
  co_await link->run();
  const auto found = outbound_.find(to);
  if (found != outbound_.end() && found->second == link.get()) outbound_.erase(found);
}

// --- being called ---

rt::Task<void> LinkMesh::accept_all() {
  const auto is_stranger = [](const Inbound& link) { return !link.caller() && !link.closed(); };
  for (;;) {
    auto stream = co_await listener_.accept(parts_.loop);
    if (stopped_ || (!stream && stream.error().is(ErrorCode::closed))) co_return;
    if (!stream) {
      co_await rt::sleep_for(parts_.loop, kAcceptPause);
      continue;
    }
    // A broker says who it is within a moment, so idle strangers cannot keep it out.
    if (std::cmp_greater_equal(std::ranges::count_if(inbound_, is_stranger), kStrangersMax))
      std::ranges::find_if(inbound_, is_stranger)->close();
    scope_.spawn(run_inbound(std::move(*stream)));
    // The connection that was closed frees its memory before the next one is taken.
    co_await rt::yield(parts_.loop);
  }
}

rt::Task<void> LinkMesh::run_inbound(std::unique_ptr<rt::Stream> stream) {
  const auto link = inbound_.emplace(inbound_.end(), parts_, admission_, handlers_);
  co_await link->run(std::move(stream), [this, link] { after_admission(*link); });
  inbound_.erase(link);
}

void LinkMesh::after_admission(const Inbound& link) {
  // The caller has given up its earlier links, and their messages must not follow the new ones.
  for (Inbound& earlier : inbound_) {
    if (&earlier == &link) break;
    if (earlier.caller() == link.caller()) earlier.close();
  }
  if (const auto back = outbound_.find(*link.caller()); back != outbound_.end())
    back->second->heard_from();
}

}  // namespace weir::peers
