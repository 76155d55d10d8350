// SessionFsm: which request a connection of a SASL listener may send when.
//
//   opening --handshake--> exchanging --success--> signed_in <--success-- renewing
//                                                      '------handshake------^
//
// A failure leads from any stage to `failed`, after which the connection is closed.
//
// A pure machine. Invariant: no request but ApiVersions reaches its handler unless an exchange has
// proved an identity, and a connection keeps its first identity and mechanism for good (KIP-368).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "broker/request_context.h"

namespace weir::broker {

class SessionFsm {
 public:
  enum class Route : std::uint8_t {
    handler,  // the request is served as on any listener
    session,  // it is a step of SASL
    close,    // the connection closes after the earlier answers
  };
  struct Routing {
    Route route = Route::close;
    std::string_view why = {};
  };
  struct Request {
    std::int16_t api_key = 0;
    /// An ApiVersions request of a version that is not served may be tried again (KIP-511).
    bool version_is_served = true;
  };
  Routing route(Request request, MonoTime now);

  enum class Verdict : std::uint8_t {
    go_on,
    /// The client is signed in and stays so, but may not renew its session now.
    not_now,
    /// With these three, the machine has failed.
    out_of_turn,
    not_offered,
    other_mechanism,
  };
  struct Handshake {
    std::string_view mechanism;
    bool is_offered = true;
    /// After version 0 of the handshake, tokens come without Kafka's headers.
    bool raw = false;
  };
  Verdict handshake(Handshake handshake, MonoTime now);
  /// Says whether a token may go to the exchange.
  Verdict token();

  struct Success {
    std::string_view principal;
    IdentityProof proof = IdentityProof::none;
    std::optional<Duration> lifetime;
  };
  /// Returns false, and fails, if a renewal has proved another identity.
  bool succeed(Success success, MonoTime now);
  void fail() { stage_ = Stage::failed; }

  bool has_signed_in() const { return proof_ != IdentityProof::none; }
  bool serves_requests() const { return stage_ == Stage::signed_in; }
  bool has_failed() const { return stage_ == Stage::failed; }
  bool expects_raw_token() const { return stage_ == Stage::exchanging && raw_; }

 private:
  enum class Stage : std::uint8_t { opening, exchanging, signed_in, renewing, failed };
  Verdict fail_as(Verdict verdict);

  Stage stage_ = Stage::opening;
  bool knows_versions_ = false;
  bool raw_ = false;
  std::string mechanism_;
  bool changes_mechanism_ = false;
  std::string principal_;
  IdentityProof proof_ = IdentityProof::none;
  std::optional<MonoTime> ends_;
  std::optional<MonoTime> last_renewal_;
};

}  // namespace weir::broker
