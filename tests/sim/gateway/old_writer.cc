#include "tests/sim/gateway/old_writer.h"

#include "base/narrow.h"
#include "gateway/records/records.h"
#include "tests/sim/draw.h"
#include "tests/sim/gateway/old_topic.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 2s;

/// Returns the offset behind the last message that holds batches, or 0.
Offset end_of(const nats::sim::Stream& stream) {
  for (auto it = stream.messages.rbegin(); it != stream.messages.rend(); ++it) {
    std::optional<Offset> end;
    record::BatchIterator batches(it->second.body.view());
    for (auto batch = batches.next(); batch && *batch; batch = batches.next())
      end = (*batch)->last_offset().next();
    if (end) return *end;
  }
  return Offset(0);
}

}  // namespace

OldWriter::OldWriter(Cluster& cluster, rt::sim::SimNode& node, PartitionRef at, std::string stream)
    : cluster_(cluster),
      node_(node),
      stream_(std::move(stream)),
      client_(NatsCluster::make_client(node, logger_)),
      run_{.stream = cluster.checker().add_stream(at, Retries::unordered)} {}

rt::Task<void> OldWriter::run() {
  rt::Random& random = node_.random();
  std::ignore = co_await client_->connect(node_.loop().now() + kTimeOut);
  while (!finishing_) {
    co_await write();
    if (random.below(3) == 0) co_await rt::sleep_for(node_.loop(), between(random, 0s, 3s));
  }
  co_await client_->stop();
  done_ = true;
}

rt::Task<void> OldWriter::write() {
  rt::Random& random = node_.random();
  const nats::sim::Stream* stream = cluster_.nats()->model().stream(stream_);
  if (!stream) {
    finishing_ = true;
    co_return;
  }
  run_.first += run_.count;
  run_.count = narrow<std::uint32_t>(1 + random.below(3));
  const WallMillis now = node_.wall_now();
  const MadeBatch batch = make_batch({.stream = run_.stream,
                                      .first = run_.first,
                                      .count = run_.count,
                                      .timestamp = now,
                                      .producer = gateway::kOldGatewayProducer,
                                      .sequence = narrow<std::int32_t>(run_.first)},
                                     random);
  for (const Seen& record : batch.records) cluster_.checker().sent(run_.stream, record, now.value);
  nats::Outgoing message{.subject = stream->config.subjects.front(),
                         .body = stamped(batch, end_of(*stream))};
  co_await rt::sleep_for(node_.loop(), between(random, 1ms, pick<Duration>(random, {2ms, 600ms})));
  const auto answer =
      co_await jetstream_.publish(std::move(message), {}, node_.loop().now() + kTimeOut);
  if (!answer || answer->kind != nats::PublishAnswer::Kind::stored) co_return;
  // The offset that an old gateway tells its producer is not to be trusted.
  cluster_.checker().acknowledged(run_, Offset(-1));
  cluster_.nats()->counts().add("old_appends");
  std::ignore = client_->publish({.subject = "_kafka.tail." + stream_});
}

}  // namespace weir::sim
