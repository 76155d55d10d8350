// Records: the half of the gateway that keeps records in JetStream, one stream per partition.
//
// It knows nothing of the cluster state. A `StreamDirectory` tells it which partitions exist and
// what their streams are called. All calls are made on the engine's loop.
//
// Tests: records_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/engine.h"
#include "base/log.h"
#include "base/memory_pool.h"
#include "base/metrics.h"
#include "rt/random.h"

namespace weir::nats {
class JetStream;
}

namespace weir::gateway {

/// Old gateways give this id to every producer, so its batches are not checked for duplicates.
inline constexpr ProducerId kOldGatewayProducer{1};

/// What Records needs to know of the cluster.
class StreamDirectory {
 public:
  virtual ~StreamDirectory() = default;
  /// Returns null if there is no such topic. The pointer is valid until control returns to the
  /// loop.
  virtual const api::TopicInfo* topic(TopicId id) const = 0;
  virtual std::string stream_name(const api::TopicInfo& topic, PartitionIndex partition) const = 0;
  virtual const std::string& cluster_id() const = 0;
  /// Batches are stamped with this leader epoch.
  virtual LeaderEpoch placement_epoch() const = 0;
  /// Makes `topic` know every topic and partition that was created before this call.
  virtual rt::Task<Result<void>> catch_up(MonoTime deadline) = 0;
  /// The server has said that the stream of this partition does not exist.
  virtual void stream_is_missing(api::PartitionRef at) = 0;
};

struct RecordsOptions {
  /// The stream of the notes, `weir-partitions`, is created with these two settings.
  std::int32_t replicas = 1;
  bool memory_storage = false;
  /// A partition forgets a producer that has written nothing for so long.
  Duration producer_expiration = 24h;
};

class Records {
 public:
  /// All of them outlive the Records.
  struct Parts {
    rt::Loop& loop;
    rt::Random& random;
    /// Appends, announcements and small requests use this connection.
    nats::JetStream& jetstream;
    /// Reads of records use this one, so that acknowledgements do not wait behind them. It may be
    /// the same.
    nats::JetStream& bulk;
    StreamDirectory& directory;
    /// Messages that are kept for readers are counted in this pool.
    MemoryPool& cache_pool;
    Logger& logger;
    Metrics& metrics;
  };
  Records(Parts parts, RecordsOptions options);
  ~Records();
  Records(const Records&) = delete;
  Records& operator=(const Records&) = delete;

  /// Creates the stream of the notes if it is missing, and listens to announcements. It opens no
  /// partition. The directory must know the cluster id by now.
  rt::Task<Result<void>> start(MonoTime deadline);
  /// Ends parked fetches, appends what waits and writes notes until `deadline`, and joins every
  /// task. It must be called before the Records die, also after a failed start.
  rt::Task<void> stop(MonoTime deadline);

  // These do what api::Engine says of them.
  rt::Task<std::vector<api::ProduceOutcome>> produce(std::vector<api::ProduceItem> items,
                                                     MonoTime deadline);
  rt::Task<std::vector<api::FetchedPartition>> fetch(std::vector<api::FetchItem> items,
                                                     api::FetchOptions options,
                                                     const bool* cancelled);
  void wake_parked();
  rt::Task<std::vector<api::TimestampAnswer>> find_timestamps(
      std::vector<api::TimestampQuery> queries, MonoTime deadline);
  rt::Task<std::vector<api::DeleteRecordsOutcome>> delete_records(
      std::vector<api::DeleteRecordsItem> items, MonoTime deadline);

  /// The data half of a barrier: afterwards `partition` and `producers` include everything that was
  /// appended to these partitions before the call. Unknown partitions are passed over. Errors:
  /// timed_out, unavailable.
  rt::Task<Result<void>> catch_up(std::vector<api::PartitionRef> partitions, MonoTime deadline);
  /// Returns what was known when the partition was last looked at, without asking the server. A
  /// partition that exists and was never looked at seems empty.
  std::optional<api::PartitionInfo> partition(api::PartitionRef at) const;
  std::vector<api::ProducerInfo> producers(api::PartitionRef at) const;

  /// The topic has left the directory. Calls that wait for it are refused, and its memory is freed.
  void forget(TopicId topic);
  /// Removes the note of a stream that was deleted. A note that is left behind does no harm.
  rt::Task<Result<void>> remove_note(std::string stream, MonoTime deadline);
  /// The limits of the topic's streams were changed, so their starts may have moved.
  void streams_changed(TopicId topic);

  std::size_t parked_fetches() const;
  /// Whether appends wait for the server.
  bool busy() const;
  /// Says why there is no room for records, or is empty.
  std::string space_trouble() const;
  /// Says why records could not be stored lately, or is empty.
  std::string write_trouble() const;
  /// Returns the values that the status page shows of this half.
  api::Status status() const;

 private:
  struct Inner;
  std::unique_ptr<Inner> inner_;
};

}  // namespace weir::gateway
