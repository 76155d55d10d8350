#include "tests/sim/gateway/old_topic.h"

#include "base/endian.h"
#include "base/narrow.h"
#include "gateway/records/records.h"
#include "record/format.h"
#include "tests/sim/draw.h"

namespace weir::sim {

namespace {
constexpr std::int64_t kHuge = 8'800'000'000'000'000'000;
/// The largest batch of a writer just fits into such a message.
constexpr std::int64_t kSmallMessageBytes = 1'600;
}  // namespace

BytesChain stamped(const MadeBatch& batch, Offset base) {
  return BytesChain(changed_copy(batch.bytes.view(), [base](MutableBytes bytes) {
    store_be<std::int64_t>(bytes, record::at::base_offset, base.value);
  }));
}

OldTopic::OldTopic(NatsCluster& nats, WallMillis now, rt::Random& random) : now_(now) {
  partitions_.reserve(kPartitions);
  for (std::int32_t p = 0; p < kPartitions; ++p) partitions_.push_back(fill(nats, p, random));
}

std::vector<OldTopic::Stored> OldTopic::fill(NatsCluster& nats, std::int32_t partition,
                                             rt::Random& random) const {
  const std::string stream = partition_stream(kName, partition);
  const std::string subject = random.below(2) == 0
                                  ? stream + ".data"
                                  : "kafka." + std::string(kName) + "." + std::to_string(partition);
  nats::StreamConfig config{.name = stream, .subjects = {subject}, .replicas = nats.replicas()};
  if (random.below(2) == 0) config.max_message_bytes = kSmallMessageBytes;
  const bool old_server = nats.model().options().version == nats::sim::kOldServer;
  const nats::Sequence far = old_server ? kHuge : kHuge / 4;
  ENSURE(nats.model().create(config, pick<nats::Sequence>(random, {1, far})).has_value());
  std::vector<Stored> all;
  Offset next(pick<std::int64_t>(random, {0, 5'000, kHuge}));
  NewBatch batch{.stream = narrow<StreamId>(partition),
                 .timestamp = now_,
                 .producer = gateway::kOldGatewayProducer,
                 .sequence = 0};
  for (auto left = pick<std::uint32_t>(random, {1, 20, 100}); left > 0; --left) {
    batch.first += batch.count;
    batch.count = narrow<std::uint32_t>(1 + random.below(3));
    all.push_back({make_batch(batch, random), next});
    const auto stored =
        nats.model().append({.subject = subject, .body = stamped(all.back().batch, next)});
    ENSURE(stored.has_value());
    next = Offset(next.value + batch.count);
    if (!nats.has_foreigners() || random.below(10) != 0) continue;
    // A message with seven records was here, and somebody has deleted it.
    if (left > 1 && random.below(2) == 0) next = Offset(next.value + 7);
    nats.intrude(stream);
  }
  return all;
}

void OldTopic::tell(Checker& checker, TopicId id) const {
  checker.topic_created(id);
  checker.allow_gaps(id);
  for (std::size_t p = 0; p < partitions_.size(); ++p) {
    const PartitionRef at{id, PartitionIndex(narrow<std::int32_t>(p))};
    const StreamId stream = checker.add_stream(at, Retries::none);
    ENSURE(stream == p);
    checker.begins_at(at, partitions_[p].front().base);
    std::uint32_t first = 0;
    for (const auto& [batch, base] : partitions_[p]) {
      for (const Seen& record : batch.records) checker.sent(stream, record, now_.value);
      const auto count = narrow<std::uint32_t>(batch.records.size());
      checker.acknowledged({stream, first, count}, base);
      first += count;
    }
  }
}

}  // namespace weir::sim
