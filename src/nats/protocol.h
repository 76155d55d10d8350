// The NATS client protocol as a pure machine: bytes in, frames out, in either direction.
//
// A frame is a line, and for a message the payload whose size the line names. Each payload gets a
// buffer of its own, and most of a large one is read straight into it.
// Source: https://docs.nats.io/reference/reference-protocols/nats-protocol
//
// Tests: protocol_test.cc, protocol_fuzz.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "nats/message.h"

namespace weir::nats {

struct Frame {
  enum class Kind : std::uint8_t {
    info,
    connect,
    message,
    publish,
    subscribe,
    unsubscribe,
    ping,
    pong,
    ok,
    error
  };
  Kind kind = Kind::ok;
  /// This is the JSON of INFO and CONNECT, the sentence of an error, or a subscription's filter.
  std::string text = {};
  std::uint64_t subscription = 0;
  Message message = {};
};

class Parser {
 public:
  Parser();

  /// Returns where the next bytes go, once `next` has no more frames. It is never empty.
  MutableBytes space();
  void filled(std::size_t bytes);
  /// Returns the next whole frame, if there is one. After an error, `corrupt`, it must not be used.
  Result<std::optional<Frame>> next();
  /// Whether it holds bytes that belong to no frame so far.
  bool within_frame() const { return open_ || begin_ != end_; }

 private:
  Result<void> open(std::string_view line);
  Result<void> open_message(std::string_view arguments, Frame::Kind kind, std::size_t sizes);
  bool reads_into_payload() const;
  std::string_view unread() const;

  Buffer input_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  /// So many unread bytes are known to hold no end of a line.
  std::size_t searched_ = 0;
  std::optional<Frame> open_;
  /// The payload has the headers, the body and the closing CR LF.
  Buffer payload_;
  std::size_t payload_filled_ = 0;
  std::size_t header_bytes_ = 0;
};

/// Fills in status and headers. The server passes on any block that a publisher sends, so what
/// cannot be understood is skipped.
void decode_headers(std::string_view block, Message& into);
/// Returns "" if there is nothing to say. `status` is like "404 Message Not Found".
std::string encode_headers(const Headers& headers, std::string_view status = "");
/// Returns all that precedes the body. `verb` is PUB or MSG, and `route` its subjects.
std::string encode_head(std::string_view verb, std::string_view route, const std::string& headers,
                        std::size_t body_bytes);

}  // namespace weir::nats
