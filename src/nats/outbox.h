// Outbox: what waits to be written to a connection, and the requests that wait for answers.
//
// It knows of each request whether a byte of it may have left, which is what the errors of client.h
// promise. A request that has not left outlasts a broken connection; one that is finished is never
// sent afterwards.
//
// Tests: client_test.cc.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "nats/message.h"
#include "rt/event.h"

namespace weir::nats {

/// Requests that one coroutine waits for.
struct Call {
  rt::Event finished;
  std::size_t open = 0;
};

class Outbox;

/// A request. It lives in the coroutine that waits for it.
struct Pending {
  Pending() = default;
  Pending(const Pending&) = delete;
  Pending& operator=(const Pending&) = delete;
  ~Pending();

  Call* call = nullptr;
  std::size_t answers_max = 1;
  std::vector<Message> answers;
  std::optional<Error> error;
  /// The outbox is named until the request is finished.
  Outbox* outbox = nullptr;
  std::uint64_t number = 0;
  /// A flush has no subject.
  std::string subject;
  bool sent = false;
};

/// One write. Small pieces are copied together, and large bodies stay where they are.
struct Batch {
  BytesChain bytes;
  std::size_t messages = 0;
};

class Outbox {
 public:
  /// Answers come to "`inbox`.NUMBER".
  explicit Outbox(std::string inbox) : inbox_(std::move(inbox)) {}

  void publish(Outgoing message);
  void request(Outgoing message, Pending& pending);
  void flush(Pending& pending);
  /// These three overtake the messages that wait.
  void command(std::string_view line) { commands_ += line; }
  void ping();
  void pong() { owes_pong_ = true; }

  bool has_output() const { return owes_pong_ || !commands_.empty() || !unsent_.empty(); }
  /// Takes the next write, whose requests count as sent. Those that are too large fail.
  Batch take(std::size_t max_payload);

  void on_answer(Message answer);
  void on_pong();
  /// Fails one request on `subject`, which the server has refused.
  void on_denied(std::string_view subject, const Error& error);
  /// Fails what was sent with `error`, and forgets all but the requests that were not.
  void on_break(const Error& error);
  /// Fails the requests that were not sent.
  void cancel(const Error& error);
  void finish(Pending& pending, std::optional<Error> error);

  std::size_t requests() const { return pending_.size(); }
  bool awaits_answers() const;
  /// Counts what `publish` has left waiting.
  std::size_t published_bytes() const { return published_bytes_; }

 private:
  struct Item {
    std::string head;
    BytesChain body = {};
    std::size_t payload_bytes = 0;
    Pending* pending = nullptr;
  };
  void add(Pending& pending);
  template <class Predicate>
  void fail_if(Predicate predicate, const Error& error);

  std::string inbox_;
  std::uint64_t next_number_ = 1;
  std::map<std::uint64_t, Item> unsent_;
  std::map<std::uint64_t, Pending*> pending_;
  /// Each PING under way has the number of its flush, or 0.
  std::deque<std::uint64_t> pings_;
  std::string commands_;
  bool owes_pong_ = false;
  std::size_t published_bytes_ = 0;
};

Error too_large_error(std::size_t payload_bytes, std::size_t max_payload);

}  // namespace weir::nats
