#include "broker/request_room.h"

#include <algorithm>

#include "broker/limits.h"
#include "broker/memory_budget.h"
#include "broker/quotas/throttle.h"

namespace weir::broker {
namespace {

constexpr std::int16_t kProduceKey = 0;
/// What serving a request takes, as a multiple of its decoded form.
constexpr std::size_t kWorkRatio = 8;
constexpr std::size_t kUncountedWorkBytes = std::size_t{16} << 10;

/// The ratio is higher where a few bytes ask for a whole row of the answer, often with a message.
std::size_t work_ratio(std::int16_t api_key) {
  switch (api_key) {
    case 24:  // AddPartitionsToTxn
    case 27:  // WriteTxnMarkers
      return 16;
    case 9:   // OffsetFetch
    case 47:  // OffsetDelete
    case 57:  // UpdateFeatures
      return 64;
    case 43:  // ElectLeaders
    case 55:  // DescribeQuorum
    case 61:  // DescribeProducers
      return 128;
    default: return kWorkRatio;
  }
}

/// Long strings are allowed for: unlike the items of lists, they do not multiply. Records are not
/// decoded at all, and requests that are mostly numbers have no long strings.
std::size_t decoded_bytes_max(const MemoryBudget& memory, const RequestContext& context,
                              std::size_t body_bytes) {
  const std::size_t ratio = work_ratio(context.api_key);
  const std::size_t strings = context.api_key == kProduceKey || ratio > kWorkRatio
                                  ? 0
                                  : std::min(body_bytes, memory.bytes() / 8);
  return std::min(memory.bytes() / 4 / ratio + strings, serial::kDecodedBytesMax);
}

std::unexpected<Error> no_memory(const MemoryBudget& memory) {
  return fail(ErrorCode::timed_out, memory.stopped()
                                        ? "the broker is stopping"
                                        : "no memory came free for the request; raise --memory");
}

}  // namespace

rt::Task<Result<void>> take_work_room(Broker& broker, RequestContext& context, rt::Loop& loop,
                                      std::size_t bytes) {
  MemoryBudget& memory = broker.memory();
  if (bytes > memory.request_bytes_max())
    co_return fail(ErrorCode::too_large,
                   "the request would take " + std::to_string(bytes) +
                       " bytes of memory; name less in one request, or raise --memory");
  // More than half, so that two of the largest are never served at once.
  MemoryPool& pool = memory.work.pool();
  bytes = std::min(bytes, pool.bytes_max() / 2 + 1);
  if (bytes <= std::max(kUncountedWorkBytes, context.work.bytes())) co_return Result<void>();
  context.work = PoolHold();
  context.work_of_produce = PoolHold();
  const MonoTime deadline = loop.now() + kReserveWaitMax;
  if (context.api_key == kProduceKey) {
    if (!co_await memory.work_of_produce.reserve(loop, bytes, deadline))
      co_return no_memory(memory);
    context.work_of_produce = PoolHold(memory.work_of_produce.pool(), bytes);
  }
  if (!co_await memory.work.reserve(loop, bytes, deadline)) co_return no_memory(memory);
  context.work = PoolHold(pool, bytes);
  co_return Result<void>();
}

rt::Task<Result<void>> decode_within_memory(Broker& broker, RequestContext& context,
                                            SharedBytes body,
                                            std::function<bool(serial::Reader&)> decode) {
  const rt::Turnstile::Ticket ticket(context.connection.decode_order);
  if (!ticket.has_turn()) co_await ticket.wait_for_turn();
  const std::size_t most = decoded_bytes_max(broker.memory(), context, body.size());
  Result<void> result;
  for (std::size_t budget = kUncountedWorkBytes / kWorkRatio; result;) {
    serial::Reader reader(body, budget);
    if (const WorkTimer timer(broker, context); decode(reader)) break;
    Error error = reader.error();
    if (!error.is(ErrorCode::too_large) || budget >= most) {
      if (error.is(ErrorCode::too_large))
        error.message += "; name less in one request, or raise --memory";
      result = std::unexpected(std::move(error));
      break;
    }
    budget = std::min(2 * budget, most);
    result = co_await take_work_room(
        broker, context, *context.connection.lane,
        std::min(work_ratio(context.api_key) * budget, broker.memory().request_bytes_max()));
  }
  co_return result;
}

}  // namespace weir::broker
