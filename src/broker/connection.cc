#include "broker/connection.h"

#include <algorithm>
#include <span>
#include <utility>

#include "broker/access/denial.h"
#include "broker/memory_budget.h"
#include "broker/zone_hint.h"
#include "serial/reader.h"
#include "wire/api_table.h"
#include "wire/request_header.h"

namespace weir::broker {
namespace {

constexpr std::int16_t kProduceKey = 0;
constexpr std::int16_t kApiVersionsKey = 18;
/// The first slots of a connection are free, so that a full pool stops no client. Each further slot
/// is charged to the pool *work*.
constexpr std::size_t kUncountedSlots = 2;
constexpr std::size_t kSlotBytes = std::size_t{8} << 10;
/// While memory is short, a peer whose answers hold some must take a piece of them in this time.
constexpr Duration kStalledAnswerMax = 10s;
/// Large answers are written in pieces, to tell a slow peer from one that reads nothing.
constexpr std::size_t kWritePieceBytes = std::size_t{1} << 20;

std::uint64_t micros(Duration d) {
  return static_cast<std::uint64_t>(std::max<Duration>(d, 0ns) / 1us);
}

}  // namespace

Connection::Connection(LaneShared& lane, std::unique_ptr<rt::Stream> stream, std::string listener,
                       std::uint64_t number)
    : lane_(lane),
      stream_(std::move(stream)),
      info_(lane.broker.loop(), &lane.loop),
      fsm_(lane.options.frame_bytes_max),
      last_activity_(lane.loop.now()),
      ready_(lane.loop),
      turns_(lane.loop),
      room_(lane.loop),
      ending_(lane.loop),
      scope_(lane.loop) {
  info_.number = number;
  info_.listener = std::move(listener);
  info_.peer = stream_->peer();
}

rt::Task<void> Connection::run() {
  scope_.spawn(read_loop());
  scope_.spawn(write_loop());
  while (!closing_ && !(draining_ && peer_has_sent_)) co_await ending_.wait();
  co_await cancel_parked();
  // Bounded: every handler has a deadline, and a drain ends with close().
  while (!closing_ && !slots_.empty()) co_await ending_.wait();
  close();
  co_await scope_.join();
  drop_slots();
}

void Connection::drop_slots() {
  lane_.metrics.requests_in_flight.add(-static_cast<std::int64_t>(slots_.size()));
  slots_.clear();
}

rt::Task<void> Connection::cancel_parked() {
  api::Engine& engine = lane_.broker.engine();
  co_await rt::resume_on(engine.loop());
  info_.cancelled = true;
  engine.wake_parked();
  co_await rt::resume_on(lane_.loop);
}

void Connection::drain() {
  draining_ = true;
  ending_.notify_all();
}

void Connection::close() {
  if (closing_) return;
  closing_ = true;
  stream_->close();
  ready_.notify_all();
  turns_.notify_all();
  room_.notify_all();
  ending_.notify_all();
}

void Connection::fail_connection(std::string_view why) {
  if (closing_) return;
  lane_.metrics.closed_for_cause.add();
  lane_.peer_log.closed(lane_.loop.now(), info_.peer, info_.listener, why);
  close();
}

void Connection::enforce_deadlines(MonoTime now) {
  if (closing_) return;
  if (fill_deadline_ != MonoTime{} && now >= fill_deadline_)
    return fail_connection("request not sent in time");
  // Its reservation is for bytes that do not come, and others have bytes to send.
  if (fill_deadline_ != MonoTime{} && now - last_activity_ >= kStalledFrameMax &&
      lane_.broker.memory().in.waiting() > 0)
    return fail_connection("request stalled while others wait for memory");
  if (write_deadline_ != MonoTime{} && now >= write_deadline_)
    return fail_connection("answer not read in time");
  if (withholds_memory(now)) return fail_connection("answer not read while others lack memory");
  if (slots_.empty() && fill_deadline_ == MonoTime{} &&
      now - last_activity_ >= lane_.options.idle_max) {
    // No log line: this is how well-behaved clients end.
    close();
  }
}

/// A finished answer counts even if it only waits behind a fetch that is parked for minutes.
bool Connection::withholds_memory(MonoTime now) const {
  MemoryBudget& memory = lane_.broker.memory();
  const MonoTime since = now - kStalledAnswerMax;
  if (!memory.shortage_since(since) && memory.work.waiting() == 0) return false;
  return last_written_ <= since && std::ranges::any_of(slots_, [&](const auto& slot) {
           const std::size_t held = slot->hold.bytes() + slot->context.work.bytes();
           return line_.is_finished(slot->place) && slot->ended <= since &&
                  (!slot->reply.hold.empty() || held > 2 * kSlotBytes);
         });
}

void Connection::count_memory(Slot& slot, std::size_t bytes) {
  MemoryPool& pool = lane_.broker.memory().work.pool();
  pool.reserve_above_limit(bytes);
  slot.hold.add(pool, bytes);
  if (pool.used() > pool.bytes_max()) lane_.broker.memory().note_shortage(lane_.loop.now());
}

rt::Task<void> Connection::read_loop() {
  while (!closing_ && !draining_) {
    FrameFsm::Step step = fsm_.next();
    switch (step.what) {
      case FrameFsm::Do::read:
        if (!co_await read_step(step.into)) co_return close();
        break;
      case FrameFsm::Do::reserve: {
        MemoryPool* pool = co_await admit_frame(step.bytes);
        if (pool == nullptr) co_return;
        fsm_.provide(Buffer::make(step.bytes, pool));
        break;
      }
      case FrameFsm::Do::frame:
        fill_deadline_ = {};
        if (!accept_frame(std::move(step.frame))) co_return;
        break;
      case FrameFsm::Do::fail: co_return queue_close(std::string(to_string(step.problem)));
    }
  }
}

rt::Task<bool> Connection::read_step(MutableBytes into) {
  const bool fresh = !fsm_.inside_frame();
  Result<std::size_t> n = co_await stream_->read_some(into);
  if (!n || *n == 0 || closing_ || (draining_ && !peer_has_sent_)) co_return false;
  peer_has_sent_ = true;
  last_activity_ = lane_.loop.now();
  if (fresh) frame_began_ = last_activity_;
  lane_.metrics.bytes_in.add(*n);
  fsm_.received(*n);
  co_return true;
}

rt::Task<MemoryPool*> Connection::admit_frame(std::size_t bytes) {
  MemoryBudget& memory = lane_.broker.memory();
  if (bytes > memory.request_bytes_max()) {
    queue_close("the request is larger than half of --memory; send less at once, or raise that");
    co_return nullptr;
  }
  while (!closing_ &&
         (!line_.admits(bytes) || (slots_.size() >= kUncountedSlots && memory.work_is_crowded())))
    co_await room_.wait();
  if (closing_) co_return nullptr;
  MemoryPool* pool = co_await reserve_frame(bytes);
  if (pool == nullptr) {
    queue_close("no memory for the request");
    co_return nullptr;
  }
  if (closing_) {
    pool->release(bytes);
    co_return nullptr;
  }
  fill_deadline_ = lane_.loop.now() + kFillGrace + (bytes / kFillBytesPerSecond) * 1s;
  co_return pool;
}

rt::Task<MemoryPool*> Connection::reserve_frame(std::size_t bytes) {
  MemoryBudget& memory = lane_.broker.memory();
  if (memory.in.try_reserve(bytes)) co_return &memory.in.pool();
  const std::optional<std::int16_t> key = fsm_.api_key();
  if (key && *key != kProduceKey && bytes <= kSmallRequestBytesMax &&
      memory.in_small.try_reserve(bytes))
    co_return &memory.in_small;
  const MonoTime deadline = lane_.loop.now() + kReserveWaitMax;
  if (co_await memory.in.reserve(lane_.loop, bytes, deadline)) co_return &memory.in.pool();
  co_return nullptr;
}

bool Connection::accept_frame(SharedBytes frame) {
  serial::Reader reader(frame);
  const std::int16_t key = reader.int16("api_key");
  const std::int16_t version = reader.int16("api_version");
  return accept_request(key, version, std::move(frame));
}

bool Connection::accept_request(std::int16_t key, std::int16_t version, SharedBytes frame) {
  const HandlerRow* row = lane_.broker.table().find(key);
  const wire::ApiInfo* api = wire::find_api(key);
  if (row == nullptr || api == nullptr) {
    queue_close("unknown api key " + std::to_string(key));
    return false;
  }
  const bool served = api->serves(version);
  if (!served && key != kApiVersionsKey) {
    queue_close("unsupported version " + std::to_string(version) + " of " + std::string(api->name));
    return false;
  }
  const RequestLine::Request request{.api_key = key, .order = row->order, .bytes = frame.size()};
  serial::Reader reader(frame);
  wire::RequestHeader header;
  if (!decode(header, reader, api->request_header_version(version)) && served) {
    queue_close("undecodable request header: " + reader.error().message);
    return false;
  }
  const ApiMetrics& metrics = lane_.metrics.of(key);
  auto slot = std::make_unique<Slot>(info_, metrics);
  RequestContext& context = slot->context;
  context.api_key = key;
  context.version = version;
  context.correlation_id = header.correlation_id;
  context.client_id = std::move(header.client_id);
  if (context.client_id) context.zone = zone_of_client_id(*context.client_id);
  (context.zone ? lane_.metrics.zone_hits : lane_.metrics.zone_misses).add();
  context.arrived = lane_.loop.now();
  context.bytes = request.bytes;
  if (slots_.size() >= kUncountedSlots)
    count_memory(*slot, kSlotBytes + (context.client_id ? context.client_id->size() : 0));
  slot->row = row;
  slot->began = frame_began_;
  if (served) slot->body = frame.slice(reader.position(), reader.remaining());
  frame_began_ = context.arrived;
  metrics.requests->add();
  metrics.received->observe(micros(context.arrived - slot->began));
  lane_.metrics.requests_in_flight.add(1);
  slots_.push_back(std::move(slot));
  frame = {};
  Slot* queued = slots_.back().get();
  if (served) {
    queued->place = line_.add(request);
    scope_.spawn(serve_slot(queued));
  } else {
    queued->reply = lane_.broker.table().refuse_api_versions(lane_.broker.table(), queued->context);
    queued->place = line_.add_refused(request, queued->reply.frame.size());
    ready_.notify_all();
  }
  return true;
}

void Connection::queue_close(std::string why) {
  // The close takes a place in the line, so that earlier requests still get their answers.
  static constexpr ApiMetrics kUncounted;
  auto slot = std::make_unique<Slot>(info_, kUncounted);
  slot->reply = Reply::close(std::move(why));
  slot->place = line_.add_refused({}, 0);
  lane_.metrics.requests_in_flight.add(1);
  fill_deadline_ = {};
  slots_.push_back(std::move(slot));
  ready_.notify_all();
}

rt::Task<void> Connection::serve_slot(Slot* slot) {
  while (!closing_ && !line_.may_begin(slot->place)) co_await turns_.wait();
  // Nothing begins for a client that is gone; what has begun is finished.
  if (closing_) co_return;
  line_.begin(slot->place);
  turns_.notify_all();
  Reply reply = co_await slot->row->handle(lane_.broker, slot->context, std::move(slot->body));
  if (slot->context.denied_by)
    reply = co_await confirm_denial(lane_.broker, slot->context, std::move(reply));
  slot->ended = lane_.loop.now();
  slot->context.metrics.handled->observe(micros(slot->ended - slot->began));
  if (reply.hold.empty() && reply.frame.size() > slot->context.work.bytes() + kSlotBytes)
    count_memory(*slot, reply.frame.size());
  slot->reply = std::move(reply);
  line_.finish(slot->place, slot->reply.frame.size());
  ready_.notify_all();
  turns_.notify_all();
}

rt::Task<void> Connection::write_loop() {
  while (!closing_) {
    if (slots_.empty() || !line_.is_finished(slots_.front()->place)) {
      co_await ready_.wait();
      continue;
    }
    if (!co_await write_ready()) co_return close();
  }
}

rt::Task<bool> Connection::write_ready() {
  std::vector<Bytes> parts;
  std::size_t bytes = 0;
  std::size_t count = 0;
  for (const std::unique_ptr<Slot>& slot : slots_) {
    if (!line_.is_finished(slot->place) || slot->reply.kind == Reply::Kind::close) break;
    const std::vector<Bytes> views = slot->reply.frame.views();
    if (count != 0 && (bytes + slot->reply.frame.size() > kWriteBatchBytesMax ||
                       parts.size() + views.size() > kWriteBatchPartsMax))
      break;
    parts.insert(parts.end(), views.begin(), views.end());
    bytes += slot->reply.frame.size();
    ++count;
  }
  if (count == 0) {
    fail_connection(slots_.front()->reply.why);
    co_return false;
  }
  if (bytes != 0) {
    write_deadline_ = lane_.loop.now() + kWriteStallMax + (bytes / kFillBytesPerSecond) * 1s;
    const bool written = co_await write_in_pieces(std::move(parts));
    write_deadline_ = {};
    if (!written || closing_) co_return false;
    lane_.metrics.bytes_out.add(bytes);
  }
  pop_written(count);
  co_return true;
}

rt::Task<bool> Connection::write_in_pieces(std::vector<Bytes> parts) {
  for (std::span<Bytes> rest = parts; !rest.empty();) {
    std::size_t count = 0;
    std::size_t bytes = 0;
    while (count < rest.size() && bytes < kWritePieceBytes) bytes += rest[count++].size();
    // The last part is cut where it reaches far beyond the piece.
    Bytes& last = rest[count - 1];
    const Bytes beyond = last.last(bytes > 2 * kWritePieceBytes ? bytes - kWritePieceBytes : 0);
    last = last.first(last.size() - beyond.size());
    if (!co_await stream_->write(rest.first(count)) || closing_) co_return false;
    last_written_ = lane_.loop.now();
    last = beyond;
    rest = rest.subspan(beyond.empty() ? count : count - 1);
  }
  co_return true;
}

void Connection::pop_written(std::size_t count) {
  last_activity_ = lane_.loop.now();
  lane_.metrics.requests_in_flight.add(-static_cast<std::int64_t>(count));
  for (; count != 0; --count) {
    const Slot& slot = *slots_.front();
    slot.context.metrics.answered->observe(micros(last_activity_ - slot.began));
    line_.pop_answered();
    slots_.pop_front();
  }
  room_.notify_all();
  turns_.notify_all();
  if (slots_.empty()) ending_.notify_all();
}

}  // namespace weir::broker
