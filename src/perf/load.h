// Load: what a run is asked to do, and what it found.
//
// A rate is a schedule made before the run: latency counts from the moment something was due, so a
// stalled broker is charged for everything that had to wait behind the stall. Without a rate,
// things are due when there is room to send them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/transactor.h"
#include "codec/codec.h"
#include "perf/histogram.h"
#include "perf/payload.h"

namespace weir::perf {

/// When the n-th thing is due. `per_second` 0 = as fast as possible.
class Schedule {
 public:
  Schedule(MonoTime start, double per_second) : start_(start), per_second_(per_second) {}

  bool paced() const { return per_second_ > 0; }
  MonoTime due(std::uint64_t n) const {
    return start_ + Duration(static_cast<std::int64_t>(static_cast<double>(n) * 1e9 / per_second_));
  }

 private:
  MonoTime start_;
  double per_second_;
};

/// Whichever comes first ends the run.
struct Amount {
  /// The run ends after this many bytes of keys and values.
  std::optional<std::uint64_t> bytes;
  std::optional<Duration> time;
};

struct TransactionPlan {
  /// Producer number n has the transactional id PREFIX-n.
  std::string id_prefix;
  std::size_t producers = 1;
  /// Each transaction has this many records.
  std::uint64_t records = 1;
  /// If none is set, the producers speak the newest protocol that the cluster offers.
  std::optional<client::TransactionProtocol> protocol = {};
};

struct ProduceOptions {
  std::string topic;
  PayloadOptions payload;
  std::size_t batch_bytes = 256u << 10;
  codec::Codec codec = codec::Codec::none;
  std::int16_t acks = -1;
  bool idempotent = false;
  /// Unanswered requests per connection.
  std::size_t window = 5;
  /// The rate, in bytes of keys and values; 0 means as fast as possible.
  std::uint64_t bytes_per_second = 0;
  Amount amount;
  /// How many partitions a raw producer puts into a request; 0 means as many as fit the usual size.
  std::size_t partitions_per_request = 0;
  /// How long a record producer waits for a batch to fill.
  Duration linger = 5ms;
  /// Whether a record producer begins each value with the time at which it was due (stamp.h).
  bool stamps = false;
  /// The time allowed for each request.
  Duration timeout = 30s;
  std::uint64_t seed = 1;
  std::optional<TransactionPlan> transactions = {};
};

struct ConsumeOptions {
  std::string topic;
  /// How much to read. Without a duration, the run stops where the topic ended when it began.
  Amount amount;
  Duration timeout = 30s;
};

struct Commits {
  client::TransactionProtocol protocol = client::TransactionProtocol::first;
  /// Each commit is timed from the acknowledgement of the transaction's last record.
  LatencyHistogram latency;
};

struct Outcome {
  std::uint64_t records = 0;
  /// Bytes of record batches, as they are on the wire.
  std::uint64_t batch_bytes = 0;
  /// Bytes of keys and values; not known to a consumer.
  std::uint64_t payload_bytes = 0;
  std::uint64_t requests = 0;
  Duration took{};
  LatencyHistogram latency;
  /// Only a transactional load has these, and `add` leaves them alone.
  std::optional<Commits> commits;

  void add(const Outcome& other);
};

}  // namespace weir::perf
