#include "peers/frame.h"

#include <algorithm>
#include <utility>

#include "base/endian.h"
#include "base/narrow.h"

namespace weir::peers {
namespace {

constexpr std::size_t kCallAt = 4;
constexpr std::size_t kKindAt = 8;
constexpr std::size_t kRoleAt = 9;

bool reserve(MemoryPool& pool, const Frame& frame) {
  if (frame.body_bytes <= kSmallBodyBytes) {
    pool.reserve_above_limit(frame.body_bytes);
    return true;
  }
  // The last quarter of the pool is kept for what commits depend on.
  if (is_bulk(frame.header.kind) && pool.used() + frame.body_bytes > pool.bytes_max() / 4 * 3)
    return false;
  return pool.try_reserve(frame.body_bytes);
}

}  // namespace

BytesChain encode_frame(Header header, const BytesChain& body) {
  ENSURE(body.size() <= kMessageBytesMax);
  Buffer head = Buffer::make(kHeaderBytes);
  store_be(head.data(), 0, narrow<std::uint32_t>(body.size()));
  store_be(head.data(), kCallAt, header.call);
  store_be(head.data(), kKindAt, std::to_underlying(header.kind));
  store_be(head.data(), kRoleAt, std::to_underlying(header.role));
  BytesChain frame{SharedBytes(std::move(head))};
  frame.append(body);
  return frame;
}

MutableBytes FrameReader::room() {
  if (!frame_) return MutableBytes(header_).subspan(filled_);
  if (buffer_.size() == frame_->body_bytes) return buffer_.data().subspan(filled_);
  return buffer_.data().first(std::min(buffer_.size(), frame_->body_bytes - filled_));
}

Result<std::optional<Frame>> FrameReader::advance(std::size_t bytes) {
  ENSURE(bytes <= room().size());
  filled_ += bytes;
  if (!frame_) {
    if (filled_ < kHeaderBytes) return std::nullopt;
    WEIR_TRY(begin_body());
  }
  if (filled_ < frame_->body_bytes) return std::nullopt;
  if (buffer_.size() == frame_->body_bytes) frame_->body = buffer_;
  buffer_ = {};
  filled_ = 0;
  return std::exchange(frame_, std::nullopt);
}

Result<void> FrameReader::begin_body() {
  const std::size_t bytes = load_be<std::uint32_t>(header_, 0);
  const auto role = load_be<std::uint8_t>(header_, kRoleAt);
  if (bytes > body_bytes_max_) return fail(ErrorCode::corrupt, "it sent a frame that is too large");
  if (role > std::to_underlying(Role::full))
    return fail(ErrorCode::corrupt, "it sent a frame with an unknown role");
  frame_ = Frame{.header = {.call = load_be<std::uint32_t>(header_, kCallAt),
                            .kind = Kind{load_be<std::uint8_t>(header_, kKindAt)},
                            .role = Role{role}},
                 .body_bytes = bytes};
  filled_ = 0;
  if (bytes > 0)
    buffer_ = reserve(pool_, *frame_) ? Buffer::make(bytes, &pool_) : Buffer::make(kSmallBodyBytes);
  return {};
}

}  // namespace weir::peers
