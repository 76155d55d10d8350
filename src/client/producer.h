// Producer: records in, batches out, in order.
//
// Records of a partition gather in a batch until it is full or has lingered. Batches of a partition
// are sent in order, several at a time if the producer is idempotent; when one fails, the partition
// waits until nothing of it is under way and goes on from there, so retries neither reorder nor
// duplicate. A batch that fails for good ends its partition: what follows it is failed too.
//
// With a transactional id, a transaction begins with the first record and ends with a commit or an
// abort. Nothing may be sent while one of these runs.
//
// Memory is bounded: `send` waits while too much is buffered. Lives on the cluster's loop; `close`
// must have ended before it is destroyed.
//
// Tests: client_test.cc, transactions_test.cc.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/cluster.h"
#include "client/transactor.h"
#include "record/builder.h"

namespace weir::client {

struct ProducerOptions {
  /// Who acknowledges: -1 all, 1 the leader, 0 nobody (no answer, no offsets). Only -1 allows
  /// idempotence.
  std::int16_t acks = -1;
  bool idempotent = true;
  codec::Codec codec = codec::Codec::none;
  std::size_t batch_bytes_max = kProduceBatchBytesDefault;
  Duration linger = kProduceLingerDefault;
  /// The time from the moment a batch is complete until it counts as failed.
  Duration delivery_timeout = kDeliveryTimeoutDefault;
  std::size_t buffered_bytes_max = kProduceBufferBytesMax;
  /// What the topic takes, where the caller knows it: its max.message.bytes, and whether it is
  /// compacted. A record that breaks these is refused alone, before it can end its partition.
  std::size_t message_bytes_max = SIZE_MAX;
  bool keys_required = false;
  /// The limit of unanswered batches in one partition. It counts up to kProduceInFlightMax.
  std::size_t in_flight_max = kProduceInFlightMax;
  /// Transactions need an idempotent producer.
  std::optional<TransactionOptions> transactions = {};
};

struct OutgoingRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  /// The record's time; if unset, the present time is used.
  std::optional<WallMillis> timestamp;
  /// If no partition is set, the key's hash chooses one, as in Kafka's clients; records without a
  /// key get a random one per batch.
  std::optional<PartitionIndex> partition;
  /// The caller's own number for the record, growing from record to record; see `first_failed_tag`.
  std::uint64_t tag = 0;
};

/// A listener is told once of the outcome of every batch.
class DeliveryListener {
 public:
  virtual ~DeliveryListener() = default;
  struct Delivery {
    std::string_view topic;
    PartitionIndex partition;
    /// The batch's first offset; -1 with acks=0, and for a duplicate whose offset the broker no
    /// longer knows.
    Offset base_offset{-1};
    std::int32_t records = 0;
    /// The size of the batch on the wire.
    std::size_t bytes = 0;
    /// Why the batch failed; null on success.
    const Error* error = nullptr;
  };
  virtual void on_delivery(const Delivery& delivery) = 0;
};

class Producer {
 public:
  /// `cluster` and `listener` (may be null) outlive the producer.
  Producer(Cluster& cluster, rt::Random& random, ProducerOptions options,
           DeliveryListener* listener = nullptr);
  ~Producer();

  /// Gets a producer id, which the first `send` does otherwise. With a transactional id this fences
  /// older producers. Errors: those of Transactor::init.
  rt::Task<Result<void>> init();
  /// Whether the options allow this record at all. Errors: too_large, invalid_argument.
  Result<void> check(const OutgoingRecord& record) const;
  /// Queues one record; waits for room. Errors: not_found (topic or partition), invalid_argument,
  /// too_large, and the error that ended the partition.
  rt::Task<Result<void>> send(std::string topic, OutgoingRecord record);
  /// Sends what lingers and waits until all is delivered or failed. Returns the first failure, if
  /// any.
  rt::Task<Result<void>> flush();
  /// Flushes, and commits the transaction. If a batch has failed, only an abort can follow. After
  /// other errors (see Transactor::end) nothing can be sent until a commit or an abort succeeds.
  rt::Task<Result<void>> commit_transaction();
  /// Flushes, and aborts the transaction. Partitions that a failure had ended take records again.
  rt::Task<Result<void>> abort_transaction();
  /// Ends without waiting for deliveries: what is not delivered fails with `cancelled`. Requests
  /// that are under way are waited for; `Cluster::shut` before ends them at once.
  rt::Task<void> close();

  /// Returns null without a transactional id.
  const Transactor* transactor() const { return transactor_ ? &*transactor_ : nullptr; }
  std::uint64_t records_delivered() const { return records_delivered_; }
  std::uint64_t records_failed() const { return records_failed_; }
  /// The lowest tag of a record that failed. After a flush all below it are delivered.
  std::optional<std::uint64_t> first_failed_tag() const { return first_failed_tag_; }

 private:
  struct Batch;
  struct Partition;

  rt::Task<Result<Partition*>> partition_for(const std::string& topic,
                                             const OutgoingRecord& record);
  PartitionIndex choose_partition(const std::string& topic, const OutgoingRecord& record,
                                  std::size_t partitions);
  void begin_next_transaction();
  void append(Partition& partition, const OutgoingRecord& record);
  void seal(Partition& partition);
  rt::Task<void> drive(Partition& partition);
  std::optional<MonoTime> launch(Partition& partition);
  rt::Task<void> transmit(Partition& partition, Batch& batch);
  rt::Task<Result<NodeId>> leader_of(Partition& partition, MonoTime deadline);
  rt::Task<Result<wire::ProduceResponse>> call_produce(Partition& partition, Batch& batch);
  rt::Task<Error> attempt(Partition& partition, Batch& batch);
  rt::Task<void> recover(Partition& partition);
  void report_finished(Partition& partition);
  void finish(Partition& partition, Batch& batch, const std::optional<Error>& error);
  std::size_t in_flight_max(const Partition& partition) const;

  Cluster& cluster_;
  rt::Loop& loop_;
  rt::Random& random_;
  ProducerOptions options_;
  DeliveryListener* listener_;
  ProducerPair pair_;
  std::optional<Transactor> transactor_;
  /// This failure keeps the open transaction from being committed.
  std::optional<Error> lost_batch_;
  /// The end of the transaction was asked for, and has not succeeded yet.
  bool is_ending_ = false;
  std::map<std::pair<std::string, PartitionIndex>, std::unique_ptr<Partition>> partitions_;
  /// Where keyless records of a topic go until the next batch.
  std::map<std::string, PartitionIndex> sticky_;
  std::size_t buffered_bytes_ = 0;
  std::size_t batches_open_ = 0;
  std::uint64_t records_delivered_ = 0;
  std::uint64_t records_failed_ = 0;
  std::optional<Error> first_failure_;
  std::optional<std::uint64_t> first_failed_tag_;
  bool flushing_ = false;
  bool closing_ = false;
  rt::Event changed_;
  rt::Scope scope_;
};

/// The partition that Kafka's clients choose for a key: murmur2, masked, modulo.
PartitionIndex partition_of_key(std::string_view key, std::size_t partitions);

}  // namespace weir::client
