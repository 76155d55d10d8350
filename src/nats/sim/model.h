// Model: the streams of a JetStream cluster, and what it answers about them.
//
// It stands for what is on the servers' disks, so it outlives any Server that serves it, and a test
// may read and change it between two steps of the world. It draws no random numbers. Where a
// function takes a stream's name for a fault, "" means every stream.
//
// Tests: nats/contract_test.cc compares it with real servers; model_test.cc tries the faults.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "nats/client.h"
#include "nats/stream.h"

namespace weir::nats::sim {

inline constexpr Version kOldServer{2, 9, 10};
inline constexpr Version kNewServer{2, 15, 3};

struct ModelOptions {
  Version version = kNewServer;
  std::size_t max_payload = 1 << 20;
  /// A stream may have as many replicas as there are servers.
  std::int32_t servers = 1;
  /// Streams reserve their `max_bytes` of this, and messages fill it.
  std::uint64_t store_bytes_max = UINT64_MAX;
  /// Lists come in pages of these sizes.
  std::size_t streams_per_page = 256;
  std::size_t subjects_per_page = 100'000;
};

struct Stream {
  StreamConfig config;
  UnixNanos created = 0;
  /// This is the last sequence that was given out, whether its message is still there or not.
  Sequence last = 0;
  UnixNanos last_time = 0;
  std::uint64_t bytes = 0;
  std::map<Sequence, StoredMessage> messages;
  /// Each subject has the sequences of its messages, in order.
  std::map<std::string, std::deque<Sequence>, std::less<>> subjects;

  StreamState state() const;
};

/// What JetStream sends because of one request.
struct Reaction {
  /// If nobody listens on the subject, the requester is told "no responders".
  bool heard = false;
  std::vector<Message> answers = {};
  /// The answers leave after this time.
  Duration delay = 0s;
  std::vector<Message> advisories = {};
};

class Model {
 public:
  /// The clock dates messages and ends faults; jumps of its wall time are ignored. It outlives the
  /// model.
  explicit Model(const rt::Clock& clock, ModelOptions options = {});
  ~Model();
  Model(const Model&) = delete;
  Model& operator=(const Model&) = delete;

  /// The options may be changed; clients see version and `max_payload` when they next connect.
  ModelOptions& options();
  /// Handles a message that somebody has published.
  Reaction handle(const Message& request);

  /// Returns the stream as it truly is, after retention; null if there is none.
  const Stream* stream(std::string_view name);
  std::vector<std::string> stream_names() const;
  /// Creates a stream, without an advisory, whose first message will have `first`.
  Result<void> create(StreamConfig config, Sequence first = 1);
  /// Stores a message as a publisher without conditions would, and returns its sequence.
  Result<Sequence> append(Outgoing message);
  /// Lets the next message have `next`, which lies above the last sequence.
  void skip_to(std::string_view stream, Sequence next);
  void delete_message(std::string_view stream, Sequence sequence);
  void delete_stream(std::string_view stream);
  /// Forgets all that came after `last`, as a power cut or a restored backup does.
  void roll_back(std::string_view stream, Sequence last);
  /// Empties the streams in memory, as a restart of all servers does; a single server forgets them.
  void lose_memory();
  /// Server::restart calls this. In 2.9, a stream that was updated since the restart before takes
  /// the time of that restart as its `created`.
  void reopen();

  /// For this long, publishes and direct gets find no responders, and the API says 10008.
  void lose_leader(std::string_view stream, Duration duration);
  /// For this long, a leader that was cut off answers gets and infos from the state of this moment.
  /// Publishes reach the new leader.
  void cut_off_leader(std::string_view stream, Duration duration);
  /// Direct gets do not see messages that are younger than this.
  void set_replica_lag(Duration lag);
  /// A message counts for conditions at once, but is acknowledged and can be read only after this
  /// time, as with three replicas. Refusals come at once.
  void set_commit_delay(Duration delay);
  /// While the store is full, publishes get 10023 and new streams 10047.
  void set_full(bool full);

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace weir::nats::sim
