// Inbound: the called end of a link, from the first byte of a stranger to the last answer.
//
// It never takes the caller for lost because of a short silence, since a caller that has only
// stalled would then blame us. It shows that it lives by echoing what it hears, so a caller that we
// do not hear soon hears nothing either. Tested in link_mesh_test.cc.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>

#include "peers/admission.h"
#include "peers/channel.h"
#include "rt/scope.h"

namespace weir::peers {

using Handlers = std::array<Mesh::Handler, kKinds>;

class Inbound {
 public:
  /// The references outlive `run`.
  Inbound(const LinkParts& parts, Admission& admission, const Handlers& handlers);

  /// Ends when the connection and all its handlers have. It calls `admitted` once `caller` is set.
  rt::Task<void> run(std::unique_ptr<rt::Stream> stream, std::function<void()> admitted);
  /// Takes no more messages, and closes once the calls are answered or a short time has passed.
  void stop();
  void close();

  /// Returns nothing while the other side is a stranger.
  std::optional<Incarnation> caller() const { return caller_; }
  bool closed() const { return channel_.closed(); }

 private:
  rt::Task<Result<void>> greet(std::unique_ptr<rt::Stream> stream);
  rt::Task<Result<void>> read_messages();
  Result<void> take(Frame frame);
  rt::Task<void> handle(Header header, SharedBytes message);
  void answer(Header to, Role role, BytesChain body = {});
  rt::Task<void> watch();
  bool is_current() const;

  const LinkParts& parts_;
  Admission& admission_;
  const Handlers& handlers_;
  Outbox outbox_;
  Channel channel_;
  rt::Event changed_;
  rt::Scope scope_;
  rt::Endpoint remote_;
  std::optional<Incarnation> caller_;
  Incarnation called_;
  /// Running handlers are counted by kind, those of calls apart from the others.
  std::array<std::size_t, kKinds> calls_{};
  std::array<std::size_t, kKinds> tells_{};
  MonoTime heard_at_;
  /// This is when the first bytes arrived that nothing of ours has followed yet.
  std::optional<MonoTime> owing_since_;
  bool stopped_ = false;
};

}  // namespace weir::peers
