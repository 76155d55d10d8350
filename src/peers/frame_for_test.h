// Feeds a FrameReader from memory, for its test and its fuzz target.
#pragma once

#include <algorithm>
#include <vector>

#include "peers/frame.h"

namespace weir::peers {

/// No read has more than `piece_bytes`.
inline Result<std::vector<Frame>> read_frames(FrameReader& reader, Bytes stream,
                                              std::size_t piece_bytes = SIZE_MAX) {
  std::vector<Frame> frames;
  while (!stream.empty()) {
    const MutableBytes room = reader.room();
    ENSURE(!room.empty());
    const std::size_t bytes = std::min({room.size(), stream.size(), piece_bytes});
    std::ranges::copy(stream.first(bytes), room.begin());
    stream = stream.subspan(bytes);
    Result<std::optional<Frame>> frame = reader.advance(bytes);
    if (!frame) return std::unexpected(frame.error());
    if (*frame) frames.push_back(std::move(**frame));
  }
  return frames;
}

}  // namespace weir::peers
