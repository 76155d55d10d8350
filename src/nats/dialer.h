// Dialer: one attempt to reach a server, from TCP through INFO and TLS to the accepted sign-in.
//
// Tests: client_test.cc, sign_in_test.cc.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "nats/client.h"
#include "nats/credentials.h"
#include "nats/protocol.h"
#include "rt/event.h"

namespace weir::nats {

/// Answers to requests arrive by the subscription with this number.
inline constexpr std::uint64_t kInboxSubscription = 1;

struct Target {
  ServerUrl url;
  /// The certificate must have this name, which is always one that the user gave: the servers of a
  /// cluster are announced before TLS begins, where anybody on the way could add one.
  std::string certified_host;
  bool discovered = false;
};

/// What an INFO says.
struct Greeting {
  ServerInfo server;
  std::string nonce;
  bool wants_sign_in = false;
  bool tls_required = false;
  bool tls_available = false;
  bool jetstream = false;
  bool lame_duck = false;
  std::vector<rt::Endpoint> others;
};
/// Errors: corrupt.
Result<Greeting> parse_greeting(std::string_view json);

/// A connection that is signed in and has subscribed to the inbox.
struct Link {
  Target target;
  std::unique_ptr<rt::Stream> stream;
  Parser parser = {};
  Greeting greeting = {};
  bool encrypted = false;
};

class Dialer {
 public:
  /// The options outlive the dialer. Answers come to the subjects "`inbox`.*".
  Dialer(const ClientContext& context, const ClientOptions& options, std::string inbox);

  /// One attempt runs at a time. `configuration` and `unsupported` need a person; the message
  /// names the server.
  rt::Task<Result<Link>> dial(Target target);
  /// Ends the attempt as soon as it has a connection to close, and refuses later ones.
  void stop();

 private:
  rt::Task<Result<void>> greet(Link& link, MonoTime deadline);
  rt::Task<Result<void>> secure(Link& link, MonoTime deadline);
  rt::Task<Result<void>> sign_in(Link& link);
  rt::Task<Result<Frame>> read_frame(Link& link);
  rt::Task<void> close_at(MonoTime deadline);
  Result<std::string> connect_line(const Link& link) const;
  Error refusal(const Link& link, const std::string& sentence) const;

  ClientContext context_;
  const ClientOptions& options_;
  std::string inbox_;
  std::optional<Credentials> credentials_;
  Link* attempt_ = nullptr;
  rt::Event ended_;
  bool stopped_ = false;
};

}  // namespace weir::nats
