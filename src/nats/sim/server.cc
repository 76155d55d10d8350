#include "nats/sim/server.h"

#include <algorithm>
#include <map>

#include "http/json_fields.h"
#include "nats/protocol.h"
#include "nats/text.h"
#include "rt/scope.h"

namespace weir::nats::sim {
namespace {

struct Connection {
  /// There is no stream while TLS is being put in front of it.
  std::unique_ptr<rt::Stream> stream;
  std::string nonce;
  std::string name = {};
  std::map<std::uint64_t, std::string> subscriptions = {};
  std::string output = {};
  std::size_t bytes_being_written = 0;
  bool signed_in = false;
  bool writing = false;
  /// The connection takes nothing more, and closes when its output is written.
  bool ending = false;
};
/// A connection is shared by its reader, its writer and its delayed requests.
using Shared = std::shared_ptr<Connection>;

bool covered(const std::vector<std::string>& filters, std::string_view subject) {
  return std::ranges::any_of(filters, [&](const auto& filter) { return matches(filter, subject); });
}

void close(Connection& connection) {
  connection.ending = true;
  connection.output.clear();
  if (connection.stream) connection.stream->close();
}

}  // namespace

class Server::State {
 public:
  State(rt::Loop& loop, rt::Network& network, Model& model, ServerOptions options)
      : loop_(loop),
        network_(network),
        model_(model),
        options_(std::move(options)),
        went_down_(loop),
        tasks_(loop) {}

 private:
  friend class Server;

  std::string info(const Connection& connection, std::string_view more = "") const {
    const ModelOptions& model = model_.options();
    std::string urls;
    for (const std::string& url : options_.connect_urls)
      urls += (urls.empty() ? "" : ",") + http::json_quote(url);
    return R"(INFO {"server_name":"model-1","headers":true,"version":")" + model.version.text() +
           "\",\"max_payload\":" + std::to_string(model.max_payload) + ",\"connect_urls\":[" +
           urls + "],\"nonce\":\"" + connection.nonce + "\"" +
           (model.servers > 1 ? R"(,"cluster":"model")" : "") +
           (options_.jetstream ? R"(,"jetstream":true)" : "") +
           (options_.admits ? R"(,"auth_required":true)" : "") +
           (options_.secure ? R"(,"tls_required":true)" : "") + std::string(more) + "}\r\n";
  }

  rt::Task<void> accept_all(std::shared_ptr<rt::Listener> listener) {
    const std::uint64_t life = life_;
    while (true) {
      auto stream = co_await listener->accept(loop_);
      if (!stream || life != life_) co_return;
      tasks_.spawn(serve(std::make_shared<Connection>(
          Connection{std::move(*stream), "nonce-" + std::to_string(++accepted_)})));
    }
  }

  rt::Task<bool> secure(Shared connection) {
    auto stream = co_await options_.secure(std::move(connection->stream));
    if (stream) connection->stream = std::move(*stream);
    co_return stream && !connection->ending;
  }

  rt::Task<bool> greet(Shared connection) {
    if (options_.secure && options_.tls_first && !co_await secure(connection)) co_return false;
    const std::string text = info(*connection);
    const Bytes parts[] = {as_bytes(text)};
    if (!co_await connection->stream->write(parts)) co_return false;
    co_return !options_.secure || options_.tls_first || co_await secure(connection);
  }

  rt::Task<void> serve(Shared connection) {
    connections_.push_back(connection);
    Parser parser;
    if (!co_await greet(connection)) close(*connection);
    while (!connection->ending) {
      Result<std::optional<Frame>> frame = parser.next();
      if (!frame) {
        end(connection, "Unknown Protocol Operation");
      } else if (*frame) {
        on_frame(connection, std::move(**frame));
      } else {
        const Result<std::size_t> got = co_await connection->stream->read_some(parser.space());
        if (!got || *got == 0) close(*connection);
        parser.filled(got.value_or(0));
      }
    }
    // A connection that is still writing stays where go_down can close it.
    if (!connection->writing) std::erase(connections_, connection);
  }

  rt::Task<void> write_all(Shared connection) {
    connection->writing = true;
    co_await rt::yield(loop_);
    while (!connection->output.empty()) {
      const std::string text = std::exchange(connection->output, {});
      const Bytes parts[] = {as_bytes(text)};
      connection->bytes_being_written = text.size();
      if (!co_await connection->stream->write(parts)) close(*connection);
      connection->bytes_being_written = 0;
    }
    connection->writing = false;
    if (!connection->ending) co_return;
    close(*connection);
    std::erase(connections_, connection);
  }

  void send(const Shared& connection, std::string_view text) {
    if (connection->ending) return;
    connection->output += text;
    if (connection->output.size() + connection->bytes_being_written > options_.pending_bytes_max)
      return close(*connection);
    if (!connection->writing) tasks_.spawn(write_all(connection));
  }

  void end(const Shared& connection, std::string_view error) {
    send(connection, "-ERR '" + std::string(error) + "'\r\n");
    connection->ending = true;
  }

  void sign_in(const Shared& connection, std::string_view json) {
    const Result<http::JsonFields> fields = http::JsonFields::parse(json);
    if (!fields) return end(connection, "Unknown Protocol Operation");
    const auto field = [&](std::string_view name) { return std::string(fields->text(name)); };
    connection->name = field("name");
    const SignIn shown{field("user"), field("pass"), field("auth_token"), field("jwt"),
                       field("nkey"), field("sig"),  connection->nonce};
    connection->signed_in = !options_.admits || options_.admits(shown);
    if (!connection->signed_in) end(connection, "Authorization Violation");
  }

  void deny(const Shared& connection, std::string_view what, const std::string& subject) {
    send(connection, "-ERR 'Permissions Violation for " + std::string(what) + " to " +
                         http::json_quote(subject) + "'\r\n");
  }

  void on_frame(const Shared& connection, Frame frame) {
    if (frame.kind == Frame::Kind::connect) return sign_in(connection, frame.text);
    if (!connection->signed_in) return end(connection, "Authorization Violation");
    switch (frame.kind) {
      case Frame::Kind::ping: return send(connection, "PONG\r\n");
      case Frame::Kind::pong: return;
      case Frame::Kind::subscribe:
        if (covered(options_.denied_subscribe, frame.text))
          return deny(connection, "Subscription", frame.text);
        connection->subscriptions[frame.subscription] = frame.text;
        return;
      case Frame::Kind::unsubscribe: connection->subscriptions.erase(frame.subscription); return;
      case Frame::Kind::publish: return on_publish(connection, std::move(frame.message));
      default: return end(connection, "Unknown Protocol Operation");
    }
  }

  void on_publish(const Shared& connection, Message message) {
    if (header_bytes(message.headers) + message.body.size() > model_.options().max_payload)
      return end(connection, "Maximum Payload Violation");
    if (covered(options_.denied_publish, message.subject))
      return deny(connection, "Publish", message.subject);
    ++counts_[message.subject];
    // The hook may replace itself, and keeps what it has counted.
    const auto hook = hook_;
    const Fate fate = hook ? (*hook)({message, connection->name}) : Fate{};
    if (fate.kind == Fate::Kind::disconnect_before) return close(*connection);
    if (fate.kind != Fate::Kind::lose_request)
      tasks_.spawn(apply(connection, std::move(message), fate));
  }

  /// Returns false if the server has gone down meanwhile.
  rt::Task<bool> wait(Duration duration) {
    const std::uint64_t life = life_;
    if (duration > 0s) co_await went_down_.wait_until(loop_.now() + duration);
    co_return life == life_;
  }

  rt::Task<void> apply(Shared connection, Message message, Fate fate) {
    if (!co_await wait(fate.request_delay)) co_return;
    Reaction reaction;
    if (fate.kind != Fate::Kind::no_responders) {
      reaction = model_.handle(message);
      reaction.heard = route(message) || reaction.heard;
    }
    if (!reaction.heard) reaction.answers = {{.status = 503}};
    if (fate.kind == Fate::Kind::disconnect_after) close(*connection);
    for (const Message& advisory : reaction.advisories) route(advisory);
    if (message.reply.empty() || fate.kind == Fate::Kind::lose_answer ||
        fate.kind == Fate::Kind::disconnect_after)
      co_return;
    if (!co_await wait(reaction.delay + fate.answer_delay)) co_return;
    for (Message& answer : reaction.answers) {
      answer.subject = message.reply;
      route(answer);
    }
  }

  /// Returns whether anybody has subscribed to the message.
  bool route(const Message& message) {
    bool heard = false;
    for (const Shared& connection : connections_) {
      for (const auto& [number, filter] : connection->subscriptions) {
        if (connection->ending || !matches(filter, message.subject)) continue;
        heard = true;
        const std::string status =
            message.status == 0 ? "" : std::to_string(message.status) + " " + message.description;
        const std::string to = message.subject + " " + std::to_string(number) +
                               (message.reply.empty() ? "" : " " + message.reply);
        send(connection, encode_head("MSG", to, encode_headers(message.headers, trim(status)),
                                     message.body.size()));
        send(connection, as_text(message.body.view()));
        send(connection, "\r\n");
      }
    }
    return heard;
  }

  Result<rt::Endpoint> listen(const rt::Endpoint& at) {
    auto listener = network_.listen(loop_, at);
    if (!listener) return std::unexpected(listener.error());
    rt::Endpoint local{at.host, (*listener)->local().port};
    if (std::ranges::find(ports_, local) == ports_.end()) ports_.push_back(local);
    listeners_.push_back(std::move(*listener));
    tasks_.spawn(accept_all(listeners_.back()));
    return local;
  }

  rt::Task<void> come_back(Duration downtime) {
    if (!co_await wait(downtime) || !listeners_.empty()) co_return;
    const std::vector<rt::Endpoint> ports = ports_;
    for (const rt::Endpoint& port : ports) ENSURE(listen(port).has_value());
  }

  rt::Loop& loop_;
  rt::Network& network_;
  Model& model_;
  ServerOptions options_;
  std::shared_ptr<std::function<Fate(const Request&)>> hook_;
  std::vector<rt::Endpoint> ports_;
  /// A listener is shared with the task that accepts on it.
  std::vector<std::shared_ptr<rt::Listener>> listeners_;
  std::vector<Shared> connections_;
  std::map<std::string, std::uint64_t, std::less<>> counts_;
  std::uint64_t accepted_ = 0;
  std::uint64_t life_ = 0;
  rt::Event went_down_;
  rt::Scope tasks_;
};

Server::Server(rt::Loop& loop, rt::Network& network, Model& model, ServerOptions options)
    : state_(std::make_unique<State>(loop, network, model, std::move(options))) {}

Server::~Server() = default;

Result<rt::Endpoint> Server::listen(const rt::Endpoint& at) { return state_->listen(at); }

void Server::go_down() {
  ++state_->life_;
  for (const auto& listener : std::exchange(state_->listeners_, {})) listener->close();
  drop_clients();
  state_->went_down_.notify_all();
}

void Server::restart(Duration downtime) {
  go_down();
  state_->model_.reopen();
  state_->tasks_.spawn(state_->come_back(downtime));
}

rt::Task<void> Server::stop() {
  go_down();
  co_await state_->tasks_.join();
}

ServerOptions& Server::options() { return state_->options_; }

void Server::set_hook(std::function<Fate(const Request&)> hook) {
  state_->hook_ = hook ? std::make_shared<decltype(hook)>(std::move(hook)) : nullptr;
}

void Server::drop_clients(std::string_view error) {
  for (const Shared& connection : state_->connections_) {
    if (error.empty() || !connection->signed_in)
      close(*connection);
    else
      state_->end(connection, error);
  }
}

void Server::announce_lame_duck() {
  for (const Shared& connection : state_->connections_)
    if (connection->signed_in) state_->send(connection, state_->info(*connection, ",\"ldm\":true"));
}

std::uint64_t Server::count(std::string_view filter) const {
  std::uint64_t sum = 0;
  for (const auto& [subject, count] : state_->counts_)
    if (matches(filter, subject)) sum += count;
  return sum;
}

void Server::reset_counts() { state_->counts_.clear(); }

std::size_t Server::clients() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      state_->connections_, [](const Shared& each) { return each->signed_in && !each->ending; }));
}

}  // namespace weir::nats::sim
