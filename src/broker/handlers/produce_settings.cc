#include "broker/handlers/produce_settings.h"

#include <algorithm>
#include <utility>

#include "broker/error_map.h"
#include "broker/limits.h"
#include "broker/memory_budget.h"

namespace weir::broker::handlers {
namespace {

constexpr Duration kFlushRoomPause = 10ms;

/// What the batches of one request share.
struct Pass {
  Broker& broker;
  const rt::Turnstile::Ticket& ticket;
  WallMillis now;
  MonoTime deadline;
  bool has_waited = false;
};

/// Before a request first takes from the pool *flush*, it waits for its turn and until half of the
/// pool is free. So whatever fills the pool is on its way to the store, and not behind a waiter.
rt::Task<void> wait_for_flush_room(Pass& pass) {
  if (std::exchange(pass.has_waited, true)) co_return;
  co_await pass.ticket.wait_for_turn();
  rt::Loop& loop = pass.broker.loop();
  const MemoryPool& pool = pass.broker.memory().flush;
  while (pool.used() > pool.bytes_max() / 2 && loop.now() < pass.deadline)
    co_await rt::sleep_for(loop, kFlushRoomPause);
}

void count_rewritten(MemoryPool& pool, ProducePart& part) {
  if (pool.used() == 0 || pool.used() + part.item.batch.size() <= pool.bytes_max())
    return part.item.batch.move_to(pool);
  part.item.batch = {};
  part.refuse(to_kafka(ApiClass::produce, ErrorCode::unavailable),
              "too many recompressed batches wait for the store; try again, compress as the "
              "topic's compression.type says, or raise the broker's --memory.");
}

/// Does the slow work of one part on a worker. How far its records unfold is known only by doing
/// it, so memory is taken for what is usual, and more for the batch that turns out to be unusual.
rt::Task<void> rework_within_memory(Pass& pass, const Rework& what, api::TopicSettings settings,
                                    ProducePart& part) {
  if (what.recompress) co_await wait_for_flush_room(pass);
  Broker& broker = pass.broker;
  SharedPool& pool = broker.memory().decode;
  const std::size_t most = std::min(settings.records_bytes_max, pool.pool().bytes_max());
  settings.records_bytes_max =
      std::min(most, std::max(kDecodedBytesMin, part.item.batch.size() * kDecodedRatio));
  for (;;) {
    // The decoder's buffer grows by doubling, and what is compressed again needs a place, too.
    const std::size_t bytes = std::min(2 * settings.records_bytes_max, pool.pool().bytes_max());
    if (!co_await pool.reserve(broker.loop(), bytes, pass.deadline))
      co_return part.refuse(KafkaError::request_timed_out,
                            "no memory came free in time to look into the batch.");
    const bool enough = co_await rt::run_blocking(
        broker.loop(), broker.workers(), [&] { return rework(what, settings, pass.now, part); });
    if (enough && part.good() && what.recompress) count_rewritten(broker.memory().flush, part);
    pool.pool().release(bytes);
    if (enough) co_return;
    if (settings.records_bytes_max == most) {
      if (!what.find_time) refuse_large_records(part, most);
      co_return;
    }
    settings.records_bytes_max = std::min(most, settings.records_bytes_max * kDecodedRatio);
  }
}

/// Whether other configs might let a refused batch pass. Such a batch has not been rewritten.
bool refused_by_config(const ProducePart& part) {
  return part.error == KafkaError::message_too_large ||
         part.error == KafkaError::invalid_timestamp || part.error == KafkaError::invalid_record ||
         part.error == KafkaError::corrupt_message;
}

Names located_partitions(const std::vector<ProducePart>& parts) {
  Names names;
  for (const ProducePart& part : parts)
    if (!part.item.at.topic.is_nil())
      names.push_back({.id = part.item.at.topic, .partitions = {part.item.at.partition.value}});
  return names;
}

}  // namespace

rt::Task<void> apply_topic_configs(Broker& broker, const rt::Turnstile::Ticket& ticket,
                                   std::vector<ProducePart>& parts, TopicView& topics,
                                   MonoTime deadline) {
  Pass pass{broker, ticket, broker.loop().wall_now(), deadline};
  for (ProducePart& part : parts) {
    // Twice at most: before the barrier and after it.
    while (part.good()) {
      const Lookup found = topics.find_again(part.item.at.topic, part.item.at.partition.value);
      // If the topic was deleted a moment ago, the engine will say so.
      if (!found) break;
      const api::TopicSettings settings = broker.settings_of(*found.topic);
      const Rework what = apply_settings(settings, pass.now, part);
      if (what.set_time) part.end_before = topics.partition(found).end;
      if (part.good() && what.any()) co_await rework_within_memory(pass, what, settings, part);
      if (!refused_by_config(part)) break;
      if (!topics.barrier_has_run())
        co_await topics.refresh(located_partitions(parts));
      else if (!topics.barrier_failure())
        break;
      part.record_errors.clear();
      part.error = KafkaError::none;
      if (const Error* failure = topics.barrier_failure())
        part.refuse(to_kafka(ApiClass::produce, failure->code), failure->message);
    }
  }
}

}  // namespace weir::broker::handlers
