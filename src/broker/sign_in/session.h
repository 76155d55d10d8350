// Session: the sign-in of one connection of a SASL listener.
//
// It serves SaslHandshake, SaslAuthenticate and raw tokens, and tells the connection where other
// requests go. It lives on the lane. The connection reads nothing while `serve` runs, and before
// the first sign-in it serves nothing else either, so the principal can be set without a lock.
// Tests: sign_in_test.cc.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "broker/broker.h"
#include "broker/sign_in/identity.h"
#include "broker/sign_in/options.h"
#include "broker/sign_in/session_fsm.h"

namespace weir::broker {

class Exchange;

class Session {
 public:
  /// Returns null if the connection's listener has no SASL.
  static std::unique_ptr<Session> open(Broker& broker, ConnectionInfo& connection);
  Session(Broker& broker, ConnectionInfo& connection, const SaslListener& listener);
  ~Session();

  SessionFsm::Routing route(SessionFsm::Request request) {
    return fsm_.route(request, connection_.lane->now());
  }
  /// Serves a request that was routed to the session, or a raw token. If the session has failed
  /// afterwards, the reply must wait for `failure_delay`, and then the connection is closed.
  rt::Task<Reply> serve(RequestContext& context, SharedBytes body);

  const SessionFsm& state() const { return fsm_; }
  Duration failure_delay() const { return listener_.failure_delay; }
  bool admits_frame(std::size_t bytes) const {
    return fsm_.serves_requests() || bytes <= listener_.frame_bytes_max;
  }
  /// Whether the credential that the client signed in with has been deleted.
  bool is_cut_off() const { return identity_.is_withdrawn(); }

 private:
  struct TokenAnswer {
    KafkaError error = KafkaError::none;
    std::optional<std::string> message;
    std::string token = {};
    std::optional<Duration> lifetime = {};
  };
  Reply handshake(const RequestContext& context, const std::string& mechanism);
  /// Returns nothing if there is no decision. Only a connection that closes without an answer makes
  /// all clients try again.
  rt::Task<std::optional<TokenAnswer>> take_token(SharedBytes token);
  TokenAnswer admit(Identity identity, std::string last_token);
  std::optional<Duration> lifetime_of(const Identity& identity) const;
  TokenAnswer refuse(KafkaError error, const std::string& why);
  void fail(std::string_view reason);

  Broker& broker_;
  ConnectionInfo& connection_;
  const SaslListener& listener_;
  SessionFsm fsm_;
  std::unique_ptr<Exchange> exchange_;
  /// The client last asked for this mechanism.
  std::string mechanism_;
  Identity identity_;
};

}  // namespace weir::broker
