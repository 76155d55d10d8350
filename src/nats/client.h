// Client: one connection to a NATS cluster, which is made anew whenever it breaks.
//
// It belongs to one loop. Its owner awaits `stop` before destroying it, if `connect` was called.
// Nothing is ever sent twice: what a broken connection had not delivered is lost, and each request
// learns whether it may have arrived. Messages leave in the order of the calls. The first one of a
// loop turn is written at once, and the others of that turn are written together.
//
// The errors of a request, none of which holds a secret:
//   invalid_argument  a subject or header breaks the rules of message.h; not sent
//   too_large         headers and body exceed the server's `max_payload`; not sent
//   configuration     the account may not use the subject, which is named; not delivered
//   unavailable       certainly not sent: no connection by the deadline, or no room in the buffer
//   not_found         "no responders": the server has it, and nobody listens on the subject
//   timed_out         sent, and no answer came by the deadline
//   unknown_outcome   sent, and the connection broke or the client stopped
//   cancelled         the client has stopped; not sent
//
// Tests: client_test.cc, contract_test.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/log.h"
#include "nats/message.h"
#include "nats/url.h"
#include "rt/files.h"
#include "rt/random.h"
#include "rt/stream.h"
#include "rt/workers.h"

namespace weir::rt::tls {
class CurrentContext;
}

namespace weir::nats {

struct ClientOptions {
  std::vector<ServerUrl> servers;
  /// The server's monitoring pages and our log lines show this name.
  std::string name = "weir";
  /// These three apply to servers whose URL has no sign-in of its own.
  std::string user = {};
  Secret password = {};
  Secret token = {};
  /// A `.creds` file, or a file with an NKey seed alone. It is read again for each connection.
  std::string credentials_file = {};
  /// A client's context with the authorities to trust and our certificate. With one, TLS is
  /// required; without, the machine's authorities are trusted. It outlives the client.
  const rt::tls::CurrentContext* tls = nullptr;
  /// Begins with the TLS handshake, for servers with `handshake_first`.
  bool tls_first = false;
  /// Whether the servers that a cluster announces are tried as well.
  bool discover_servers = true;
  /// One attempt may take this long, from the TCP connection to the accepted sign-in.
  Duration connect_timeout = 5s;
  /// The pause after all servers have failed doubles from the first of these to the second.
  Duration reconnect_wait_min = 50ms;
  Duration reconnect_wait_max = 2s;
  /// A server that has been silent this long gets a PING; after twice as long again it is left.
  Duration ping_interval = 2s;
  /// `publish` refuses while this much of its own is unwritten. Requests wait with their callers.
  std::size_t outgoing_bytes_max = 32 << 20;
};

/// The client's world. All of it outlives the client.
struct ClientContext {
  rt::Loop& loop;
  rt::Network& network;
  rt::Random& random;
  Logger& logger;
  /// These two are needed for a credentials file only.
  rt::FileSystem* files = nullptr;
  rt::Workers* workers = nullptr;
};

struct Version {
  std::uint32_t major = 0;
  std::uint32_t minor = 0;
  std::uint32_t patch = 0;

  friend auto operator<=>(const Version&, const Version&) = default;
  std::string text() const;
};

/// What the server of the latest connection has said about itself.
struct ServerInfo {
  /// The URL has no secrets.
  std::string url;
  std::string name;
  /// A server that stands alone has no cluster name.
  std::string cluster;
  Version version;
  /// Headers and body of a message together may have this many bytes.
  std::size_t max_payload = 0;
};

struct ClientCounts {
  /// Sign-ins that succeeded; each one after the first is a reconnect.
  std::uint64_t connections = 0;
  std::uint64_t messages_sent = 0;
  std::uint64_t messages_received = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
};

/// Names a subscription or a hook.
enum class Subscription : std::uint64_t {};

class Client {
 public:
  Client(const ClientContext& context, ClientOptions options);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  /// Starts connecting, and waits for a connection. It ends before the deadline if each server has
  /// refused in a way that a person must mend: `configuration` (sign-in, TLS, no JetStream, no such
  /// host) or `unsupported` (older than 2.9). Otherwise the error is `unavailable`. The client goes
  /// on trying until `stop`, and this may be called again.
  rt::Task<Result<void>> connect(MonoTime deadline);
  /// Ends the connection and all requests. It may be called twice, and without `connect`.
  rt::Task<void> stop();

  bool connected() const;
  /// Says what is wrong right now, in a sentence for a person; empty if nothing is.
  std::string problem() const;
  const ServerInfo& server() const;
  const ClientCounts& counts() const;
  rt::Loop& loop() const;

  /// Sends without waiting for anything. Success does not mean that the message will arrive.
  Result<void> publish(Outgoing message);
  /// Sends, and returns the first answer. Without a connection it waits for one.
  rt::Task<Result<Message>> request(Outgoing message, MonoTime deadline);
  /// Sends all in one write, and returns the outcome of each in the same order.
  rt::Task<std::vector<Result<Message>>> request_all(std::vector<Outgoing> messages,
                                                     MonoTime deadline);
  /// Sends once, and collects answers up to the first that has a status, or `answers_max` of them.
  rt::Task<Result<std::vector<Message>>> request_many(Outgoing message, std::size_t answers_max,
                                                      MonoTime deadline);
  /// Waits until the server has handled all that was sent before, subscriptions included.
  rt::Task<Result<void>> flush(MonoTime deadline);

  /// Calls `handler` for each message, on this and later connections; what is published between two
  /// connections is missed. A handler may call anything here that is not a task, and spawn tasks.
  /// If the account may not subscribe, the log and `problem` name the subject.
  Result<Subscription> subscribe(std::string filter, std::function<void(Message)> handler);
  /// Calls `hook` after each connection that is made from now on, once subscriptions are renewed.
  Subscription on_connect(std::function<void()> hook);
  /// Ends a subscription or removes a hook; it is not called any more.
  void unsubscribe(Subscription subscription);

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace weir::nats
