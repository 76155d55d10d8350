// NatsAccess: all that a NATS client of this process needs, made from options: the servers, the
// sign-in, TLS and a network. It outlives its clients.
//
// Tests: nats_access_test.cc.
#pragma once

#include <memory>
#include <optional>

#include "app/options.h"
#include "nats/client.h"
#include "rt/asio/network.h"
#include "rt/asio/workers.h"
#include "rt/tls/context.h"

namespace weir::app {

class NatsAccess {
 public:
  /// All of them outlive it.
  struct Parts {
    rt::Loop& loop;
    rt::Workers& workers;
    rt::FileSystem& files;
    rt::Random& random;
    Logger& logger;
  };
  /// Reads the files of TLS, which blocks, and makes no request. No error holds a secret.
  static Result<std::unique_ptr<NatsAccess>> open(const Parts& parts, const NatsOptions& options);

  nats::ClientContext context() {
    return {parts_.loop, network_, parts_.random, parts_.logger, &parts_.files, &parts_.workers};
  }
  const nats::ClientOptions& options() const { return options_; }

 private:
  explicit NatsAccess(const Parts& parts) : parts_(parts) {}

  Parts parts_;
  /// A name server that is dead must not hold up the other workers.
  rt::asio::ThreadWorkers resolvers_{"nats-resolver", 1};
  rt::asio::AsioNetwork network_{resolvers_};
  std::optional<rt::tls::CurrentContext> tls_;
  nats::ClientOptions options_;
};

/// What `--log nats://SERVERS/NAME?OPTIONS` says.
struct NatsLogUrl {
  NatsOptions nats;
  std::string stream;
  std::int32_t replicas = 1;
};

/// Errors: invalid_argument, without secrets.
Result<NatsLogUrl> parse_nats_log_url(std::string_view url);

}  // namespace weir::app
