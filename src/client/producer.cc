#include "client/producer.h"

#include <algorithm>

#include "base/narrow.h"
#include "client/kafka_error.h"
#include "client/producer_state.h"

namespace weir::client {
namespace {

/// An upper bound of what a record adds to its own bytes.
constexpr std::size_t kRecordOverhead = 64;
constexpr std::size_t kHeaderOverhead = 16;

std::size_t size_of(const OutgoingRecord& record) {
  std::size_t size = kRecordOverhead;
  if (record.key) size += record.key->size();
  if (record.value) size += record.value->size();
  for (const auto& [key, value] : record.headers)
    size += key.size() + (value ? value->size() : 0) + kHeaderOverhead;
  return size;
}

std::optional<Bytes> bytes_of(const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  return as_bytes(*text);
}

void add_to(record::BatchBuilder& batch, const OutgoingRecord& record, WallMillis now) {
  std::vector<record::NewHeader> headers;
  headers.reserve(record.headers.size());
  for (const auto& [key, value] : record.headers) headers.push_back({key, bytes_of(value)});
  batch.append({.timestamp = record.timestamp.value_or(now),
                .key = bytes_of(record.key),
                .value = bytes_of(record.value),
                .headers = headers});
}

}  // namespace

Producer::Producer(Cluster& cluster, rt::Random& random, ProducerOptions options,
                   DeliveryListener* listener)
    : cluster_(cluster),
      loop_(cluster.loop()),
      random_(random),
      options_(std::move(options)),
      listener_(listener),
      changed_(loop_),
      scope_(loop_) {
  if (options_.acks != -1) options_.idempotent = false;
  if (options_.transactions) {
    ENSURE(options_.idempotent);
    transactor_.emplace(cluster, *options_.transactions);
  }
  options_.in_flight_max = std::clamp<std::size_t>(options_.in_flight_max, 1, kProduceInFlightMax);
  // Half leaves room for the batch's header, and for a codec that makes it longer.
  options_.batch_bytes_max = std::min(options_.batch_bytes_max, options_.message_bytes_max / 2);
}

Producer::~Producer() = default;

std::size_t Producer::in_flight_max(const Partition& partition) const {
  // Without sequences the broker cannot notice that a retried batch comes after its successor.
  // Nor need it notice before it has taken a first one: it may accept any sequence then.
  return options_.idempotent && partition.has_delivered ? options_.in_flight_max : 1;
}

PartitionIndex Producer::choose_partition(const std::string& topic, const OutgoingRecord& record,
                                          std::size_t partitions) {
  if (record.partition) return *record.partition;
  if (record.key) return partition_of_key(*record.key, partitions);
  auto [found, fresh] = sticky_.try_emplace(topic);
  if (fresh || narrow<std::size_t>(found->second.value) >= partitions)
    found->second = PartitionIndex(narrow<std::int32_t>(random_.below(partitions)));
  return found->second;
}

rt::Task<Result<Producer::Partition*>> Producer::partition_for(const std::string& topic,
                                                               const OutgoingRecord& record) {
  const TopicMetadata* metadata = cluster_.find(topic);
  if (!metadata) {
    Result<TopicMetadata> asked =
        co_await cluster_.topic(topic, loop_.now() + options_.delivery_timeout);
    if (!asked) co_return std::unexpected(asked.error());
    metadata = cluster_.find(topic);
    if (!metadata) co_return fail(ErrorCode::unavailable, topic + " changes at the moment");
  }
  std::size_t count = metadata->partitions.size();
  if (count == 0) co_return fail(ErrorCode::not_found, topic + " has no partitions");
  PartitionIndex index = choose_partition(topic, record, count);
  if (index.value < 0 || narrow<std::size_t>(index.value) >= count)
    co_return fail(ErrorCode::not_found, topic + " has no partition " +
                                             std::to_string(index.value) + ", only 0 to " +
                                             std::to_string(count - 1));
  std::unique_ptr<Partition>& partition = partitions_[{topic, index}];
  if (!partition) {
    partition = std::make_unique<Partition>(loop_, topic, index);
    scope_.spawn(drive(*partition));
  }
  co_return partition.get();
}

rt::Task<Result<void>> Producer::init() {
  MonoTime deadline = loop_.now() + options_.delivery_timeout;
  if (transactor_ && pair_.id.value < 0) {
    WEIR_CO_TRY(co_await transactor_->init(deadline));
    pair_ = transactor_->pair();
    co_return Result<void>();
  }
  for (int attempt = 0; options_.idempotent && pair_.id.value < 0; ++attempt) {
    wire::InitProducerIdRequest request;
    request.transactional_id.reset();
    Result<wire::InitProducerIdResponse> answer = co_await cluster_.call(
        std::nullopt, request, {.deadline = std::min(deadline, loop_.now() + kRequestTimeout)});
    if (answer && answer->error_code == 0) {
      pair_ = {ProducerId(answer->producer_id), ProducerEpoch(answer->producer_epoch)};
      break;
    }
    Error error = answer ? to_error(answer->error_code) : answer.error();
    bool again = answer ? traits_of(answer->error_code).retriable : is_retriable(error);
    if (!again || !co_await cluster_.pause(attempt, deadline))
      co_return with_context(error,
                             "asking for a producer id, which takes the right to write to a topic");
  }
  co_return Result<void>();
}

Result<void> Producer::check(const OutgoingRecord& record) const {
  if (options_.keys_required && !record.key)
    return fail(ErrorCode::invalid_argument,
                "the record has no key, which a compacted topic needs");
  const std::size_t size = size_of(record);
  if (size > options_.buffered_bytes_max)
    return fail(ErrorCode::too_large, "the record is larger than the producer's buffer of " +
                                          std::to_string(options_.buffered_bytes_max) + " bytes");
  if (size <= options_.message_bytes_max / 2) return {};
  // So large a record gets a batch of its own, and the limit is for that batch when compressed.
  record::BatchBuilder alone({.codec = options_.codec});
  add_to(alone, record, loop_.wall_now());
  Result<Buffer> batch = std::move(alone).finish();
  if (!batch) return std::unexpected(batch.error());
  if (batch->size() <= options_.message_bytes_max) return {};
  return fail(ErrorCode::too_large, "MESSAGE_TOO_LARGE: the record takes " +
                                        std::to_string(batch->size()) +
                                        " bytes, more than the topic's max.message.bytes=" +
                                        std::to_string(options_.message_bytes_max));
}

rt::Task<Result<void>> Producer::send(std::string topic, OutgoingRecord record) {
  WEIR_CO_TRY(check(record));
  std::size_t size = size_of(record);
  WEIR_CO_TRY(co_await init());
  Result<Partition*> partition = co_await partition_for(topic, record);
  if (!partition) co_return std::unexpected(partition.error());
  // Deliveries, which have deadlines, make room.
  while (!closing_ && buffered_bytes_ + size > options_.buffered_bytes_max) {
    for (auto& [key, other] : partitions_) seal(*other);
    co_await changed_.wait();
  }
  if (closing_) co_return fail(ErrorCode::cancelled, "the producer was closed");
  if (lost_batch_) co_return std::unexpected(*lost_batch_);
  if (is_ending_) co_return fail(ErrorCode::precondition, "the last transaction has not ended");
  if ((*partition)->ended) co_return std::unexpected(*(*partition)->ended);
  append(**partition, record);
  co_return Result<void>();
}

void Producer::append(Partition& partition, const OutgoingRecord& record) {
  std::size_t size = size_of(record);
  if (partition.filling && partition.filling_bytes + size > options_.batch_bytes_max)
    seal(partition);
  if (!partition.filling) {
    partition.filling = std::make_unique<record::BatchBuilder>(record::BatchOptions{
        .codec = options_.codec,
        .producer_id = pair_.id,
        .producer_epoch = pair_.epoch,
        .base_sequence = options_.idempotent ? partition.next_sequence : record::no_sequence,
        .transactional = transactor_.has_value()});
    if (transactor_) transactor_->want({partition.topic, partition.index});
    partition.filling_bytes = 0;
    partition.filling_first_tag = record.tag;
    partition.linger_until = loop_.now() + options_.linger;
    ++batches_open_;
    partition.changed.notify_all();
  }
  add_to(*partition.filling, record, loop_.wall_now());
  partition.filling_bytes += size;
  buffered_bytes_ += size;
  if (partition.filling_bytes >= options_.batch_bytes_max) seal(partition);
}

/// Closes the open batch and makes it ready to be sent.
void Producer::seal(Partition& partition) {
  if (!partition.filling) return;
  Batch& batch = partition.batches.emplace_back();
  batch.records = partition.filling->records();
  batch.buffered = partition.filling_bytes;
  batch.first_tag = partition.filling_first_tag;
  batch.overdue = loop_.now() + options_.delivery_timeout;
  Result<Buffer> bytes = std::move(*partition.filling).finish();
  partition.filling.reset();
  if (bytes) {
    batch.bytes = SharedBytes(std::move(*bytes));
  } else {
    batch.done = true;
    batch.error = bytes.error();
  }
  // Sequences wrap from 2^31-1 to 0.
  auto next = static_cast<std::uint32_t>(partition.next_sequence) +
              static_cast<std::uint32_t>(batch.records);
  partition.next_sequence = static_cast<std::int32_t>(next & 0x7fffffff);
  sticky_.erase(partition.topic);
  partition.changed.notify_all();
}

rt::Task<Result<void>> Producer::flush() {
  flushing_ = true;
  for (auto& [key, partition] : partitions_) seal(*partition);
  while (batches_open_ != 0 && !closing_) co_await changed_.wait();
  flushing_ = false;
  if (first_failure_) co_return std::unexpected(*std::exchange(first_failure_, std::nullopt));
  co_return Result<void>();
}

rt::Task<void> Producer::close() {
  closing_ = true;
  changed_.notify_all();
  for (auto& [key, partition] : partitions_) {
    seal(*partition);
    partition->changed.notify_all();
  }
  co_await scope_.join();
}

}  // namespace weir::client
