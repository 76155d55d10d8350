// Reply: how a handler ends a request.
// Tests: server_test.cc.
#pragma once

#include <string>
#include <utility>

#include "base/bytes.h"
#include "base/memory_pool.h"

namespace weir::broker {

/// Bytes taken from a pool, given back when this dies.
class PoolHold {
 public:
  PoolHold() = default;
  /// Takes over bytes that the caller has reserved in `pool`.
  PoolHold(MemoryPool& pool, std::size_t bytes) : pool_(&pool), bytes_(bytes) {}
  PoolHold(PoolHold&& other) noexcept
      : pool_(std::exchange(other.pool_, nullptr)), bytes_(std::exchange(other.bytes_, 0)) {}
  PoolHold& operator=(PoolHold other) noexcept {
    std::swap(pool_, other.pool_);
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  bool empty() const { return pool_ == nullptr; }
  std::size_t bytes() const { return bytes_; }
  /// Takes over more reserved bytes. All bytes of one hold must come from the same pool.
  void add(MemoryPool& pool, std::size_t bytes) {
    pool_ = &pool;
    bytes_ += bytes;
  }
  ~PoolHold() {
    if (pool_ != nullptr) pool_->release(bytes_);
  }

 private:
  MemoryPool* pool_ = nullptr;
  std::size_t bytes_ = 0;
};

struct Reply {
  enum class Kind : unsigned char {
    frame,   // `frame` is written in its turn
    silent,  // acks=0: nothing is written
    close,   // the connection closes after the earlier answers, and logs `why`
  };
  Kind kind = Kind::silent;
  /// The frame consists of the length word, the response header and the body.
  BytesChain frame;
  std::string why;
  /// The frame holds this share of the pool *out* until it is written.
  PoolHold hold;

  static Reply of(BytesChain bytes) { return {.kind = Kind::frame, .frame = std::move(bytes)}; }
  static Reply silent() { return {}; }
  static Reply close(std::string reason) { return {.kind = Kind::close, .why = std::move(reason)}; }
};

}  // namespace weir::broker
