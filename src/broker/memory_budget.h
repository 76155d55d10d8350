// MemoryBudget: how `--memory` is divided (docs/adr/0005), and waiting for a share of it.
//
//   in        Request frames, from the length word until the last slice of them is gone.
//   in_small  Requests other than Produce, so that heartbeats pass while producers wait.
//   work      Decoded requests, and what is built for each of their items. Produce may take only
//             the part that `work_of_produce` counts, so that consumers pass while it waits.
//   decode    Records of produced batches that a topic's configs make the broker inspect. A small
//             batch may unfold a thousandfold.
//   flush     Produced batches that were compressed anew, until they are committed.
//   cache     All records that readers hold.
//   out       Answers, until they are written.
//
// Outlives every Buffer that was made of its pools, also those that the engine still holds; so
// `app` owns it and destroys it last.
// Tests: server_test.cc, handlers/overload_test.cc.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <vector>

#include "base/memory_pool.h"
#include "rt/loop.h"
#include "rt/pool_gate.h"
#include "rt/task.h"

namespace weir::broker {

/// A pool that lanes wait for. The queue of waiters lives on one loop; a lane goes there only when
/// there is no room, or others wait already.
class SharedPool {
 public:
  SharedPool(std::string name, std::size_t bytes_max, rt::Loop& gate_loop)
      : pool_(std::move(name), bytes_max), loop_(gate_loop), gate_(gate_loop, pool_) {}

  MemoryPool& pool() { return pool_; }
  /// Takes `bytes` if they fit and nobody waits. Any thread may call this.
  bool try_reserve(std::size_t bytes) {
    return waiting_.load(std::memory_order_relaxed) == 0 && pool_.try_reserve(bytes);
  }
  /// Waits for the bytes, starting and resuming on `lane`. At the deadline it returns false and has
  /// taken nothing.
  rt::Task<bool> reserve(rt::Loop& lane, std::size_t bytes, MonoTime deadline);
  std::size_t waiting() const { return waiting_.load(std::memory_order_relaxed); }

  /// Makes all present and later waits fail. Call it on the gate's loop.
  void stop() { gate_.stop(); }

 private:
  MemoryPool pool_;
  rt::Loop& loop_;
  rt::PoolGate gate_;
  std::atomic<std::size_t> waiting_{0};
};

class MemoryBudget {
 public:
  MemoryBudget(std::size_t bytes, rt::Loop& gate_loop)
      : in("in", bytes / 100 * 22, gate_loop),
        in_small("in_small", bytes / 100 * 3),
        flush("flush", bytes / 100 * 20),
        cache("cache", bytes / 100 * 30),
        out("out", bytes / 100 * 10, gate_loop),
        decode("decode", bytes / 100 * 8, gate_loop),
        work("work", bytes / 100 * 8, gate_loop),
        work_of_produce("work_of_produce", bytes / 100 * 3, gate_loop),
        bytes_(bytes) {}

  SharedPool in;
  MemoryPool in_small;
  MemoryPool flush;
  MemoryPool cache;
  SharedPool out;
  SharedPool decode;
  SharedPool work;
  SharedPool work_of_produce;

  /// Lists the pools, for the admin pages.
  std::vector<const MemoryPool*> pools();
  /// Reserves a frame in `in_small`. Large requests leave half of it to small ones.
  bool try_reserve_ahead_of_producers(std::size_t bytes);

  std::size_t bytes() const { return bytes_; }
  std::size_t fetch_session_bytes() const { return bytes_ / 100 * 2; }
  /// One request may take half of the memory, encoded or decoded. A broker has at least 64 MiB.
  std::size_t request_bytes_max() const { return std::max(bytes_ / 2, std::size_t{32} << 20); }
  /// Whatever may hold *work* for long keeps to less than half of it, so that any request gets its
  /// turn.
  bool work_is_crowded() {
    return work.waiting() > 0 || work.pool().used() > work.pool().bytes_max() / 16 * 7;
  }

  /// Records that a client got no memory because others held it. Any thread may call this.
  void note_shortage(MonoTime now) { shortage_.store(now, std::memory_order_relaxed); }
  bool shortage_since(MonoTime since) const {
    return shortage_.load(std::memory_order_relaxed) >= since;
  }

  /// Makes every wait for memory fail, for a quick stop. Call it on the gate's loop.
  void stop() {
    stopped_.store(true, std::memory_order_relaxed);
    in.stop();
    out.stop();
    decode.stop();
    work.stop();
    work_of_produce.stop();
  }
  bool stopped() const { return stopped_.load(std::memory_order_relaxed); }

 private:
  std::size_t bytes_;
  std::atomic<MonoTime> shortage_{MonoTime::min()};
  std::atomic<bool> stopped_{false};
};

}  // namespace weir::broker
