// Server: speaks the NATS protocol for a Model, so that tests use the real client.
//
// It belongs to one loop. Either its owner awaits `stop` before destroying it, or its simulated
// process is killed; a new Server may then serve the same Model.
//
// Tests: nats/client_test.cc, model_test.cc.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "nats/sim/model.h"
#include "rt/stream.h"

namespace weir::nats::sim {

/// What becomes of one published message.
struct Fate {
  enum class Kind : std::uint8_t {
    normal,
    lose_request,
    /// The request is applied, and nothing is answered.
    lose_answer,
    /// The request is not applied, and the answer is "no responders".
    no_responders,
    /// The sender's connection breaks before, or after, the request is applied.
    disconnect_before,
    disconnect_after,
  };
  Kind kind = Kind::normal;
  /// The request is applied this much later, even if its connection is gone. Others overtake it.
  Duration request_delay = 0s;
  Duration answer_delay = 0s;
};

/// A published message, and the name that its sender's client has.
struct Request {
  const Message& message;
  std::string_view client;
};

/// What a client has shown to sign in. The signature is of `nonce`, in base64url.
struct SignIn {
  std::string user, password, token, jwt, nkey, signature, nonce;
};

struct ServerOptions {
  /// If there is a judge, clients must sign in, and it says who may.
  std::function<bool(const SignIn&)> admits = {};
  /// Nobody may publish on, or subscribe to, the subjects that these filters cover.
  std::vector<std::string> denied_publish = {};
  std::vector<std::string> denied_subscribe = {};
  bool jetstream = true;
  /// INFO announces these servers, as "host:port".
  std::vector<std::string> connect_urls = {};
  /// A client that is this far behind is dropped as a slow consumer.
  std::size_t pending_bytes_max = 64 << 20;
  /// If there is one, it puts TLS in front of a connection: after INFO, or before with `tls_first`.
  std::function<rt::Task<Result<std::unique_ptr<rt::Stream>>>(std::unique_ptr<rt::Stream>)> secure =
      {};
  bool tls_first = false;
};

class Server {
 public:
  Server(rt::Loop& loop, rt::Network& network, Model& model, ServerOptions options = {});
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  /// Listens, and returns where. It may be called for several ports, and again after `go_down`.
  Result<rt::Endpoint> listen(const rt::Endpoint& at);
  /// Closes all ports and connections, and forgets delayed requests. The model keeps its data.
  void go_down();
  /// Goes down, and listens on the same ports again after `downtime`.
  void restart(Duration downtime);
  rt::Task<void> stop();

  /// The options may be changed at any time.
  ServerOptions& options();
  /// The hook sees each published message first. It may change the model. An empty one removes it.
  void set_hook(std::function<Fate(const Request&)> hook);
  /// Ends all connections, after `-ERR 'error'` if there is one, such as "Slow Consumer".
  void drop_clients(std::string_view error = "");
  /// Tells the present clients that the server is about to go.
  void announce_lame_duck();

  /// Counts the messages that clients have published on subjects that `filter` covers.
  std::uint64_t count(std::string_view filter = ">") const;
  void reset_counts();
  std::size_t clients() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace weir::nats::sim
