// The inside of a Client. client.cc has what callers ask of it, and connection.cc keeps it
// connected.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "nats/client.h"
#include "nats/dialer.h"
#include "nats/outbox.h"
#include "rt/scope.h"

namespace weir::nats {

class Client::State {
 public:
  State(const ClientContext& context, ClientOptions options);

 private:
  friend class Client;

  /// A subscription has a filter and a handler, and a hook has neither.
  struct Listener {
    std::string filter = {};
    std::function<void(Message)> handler = {};
    std::function<void()> hook = {};
  };

  // These are in client.cc.
  void submit(Outgoing message, Pending& pending, MonoTime deadline);
  void expire(std::span<Pending> requests);
  Subscription add(Listener listener);
  std::string problem() const;
  bool connected() const { return link_ && !broken_; }
  MonoTime now() const { return context_.loop.now(); }

  // These are in connection.cc.
  rt::Task<void> stay_connected();
  rt::Task<Result<Link>> dial_any(std::optional<rt::Endpoint> except);
  rt::Task<void> serve(Link link);
  rt::Task<void> read_all();
  rt::Task<void> write_all();
  rt::Task<void> watch_silence();
  rt::Task<void> leave_lame_duck();
  rt::Task<void> pause(Duration duration);
  void start_writing();
  void break_link(std::string why);
  void on_frame(Frame frame);
  void on_greeting(const Greeting& greeting);
  void on_error(const std::string& sentence);
  void warn(std::string_view event, const std::string& why);

  ClientContext context_;
  ClientOptions options_;
  std::string inbox_;
  Dialer dialer_;
  Outbox outbox_;
  /// A listener is shared with its running call, which may remove it.
  std::map<std::uint64_t, std::shared_ptr<Listener>> listeners_;
  std::uint64_t next_listener_ = kInboxSubscription + 1;

  /// The servers are tried in this order; one that was used goes to the end.
  std::vector<Target> targets_;
  std::optional<Link> link_;
  /// This connection takes over from a server that is about to go.
  std::optional<Link> successor_;
  bool started_ = false;
  bool stopped_ = false;
  bool broken_ = false;
  bool writing_ = false;
  bool leaving_ = false;
  MonoTime heard_at_;
  /// The server's last error explains the end of the connection that follows it.
  std::string last_words_;
  std::string denied_subscription_;
  /// This is why there is no connection.
  Error failure_{ErrorCode::unavailable, ""};
  std::uint64_t failed_rounds_ = 0;
  std::map<std::string_view, MonoTime> quiet_until_;

  ServerInfo server_;
  ClientCounts counts_;
  /// It is notified when a connection begins or ends, a round fails, or the client stops.
  rt::Event changed_;
  rt::Scope tasks_;
  rt::Scope link_tasks_;
};

}  // namespace weir::nats
