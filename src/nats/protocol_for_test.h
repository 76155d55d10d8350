// Feeds a Parser in pieces, and tells what came out as text that can be compared.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "nats/protocol.h"

namespace weir::nats {

inline std::string describe_frame(const Frame& frame) {
  const Message& message = frame.message;
  std::string text = frame.text + "|" + std::to_string(frame.subscription) + "|" + message.subject +
                     "|" + message.reply + "|" + std::to_string(message.status) + "|";
  for (const Header& header : message.headers) text += header.name + "=" + header.value + ";";
  return text + "|" + std::string(as_text(message.body.view()));
}

/// An error ends the list, as "error: " and its message.
inline std::vector<std::string> parse_in_pieces(std::string_view input, std::size_t piece_bytes) {
  Parser parser;
  std::vector<std::string> frames;
  while (true) {
    const Result<std::optional<Frame>> frame = parser.next();
    if (!frame) frames.push_back("error: " + frame.error().message);
    if (!frame || (!*frame && input.empty())) return frames;
    if (*frame) {
      frames.push_back(describe_frame(**frame));
      continue;
    }
    const MutableBytes space = parser.space();
    ENSURE(!space.empty());
    const std::string_view piece = input.substr(0, std::min(piece_bytes, space.size()));
    std::ranges::copy(as_bytes(piece), space.begin());
    parser.filled(piece.size());
    input.remove_prefix(piece.size());
  }
}

}  // namespace weir::nats
