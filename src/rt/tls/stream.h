// Stream: TLS in front of another stream, which it owns.
//
// It keeps the contract of rt::Stream, once the handshake is done. Records are read and written in
// pieces as large as the caller's, up to a limit, and an idle stream holds one small buffer.
// Closing sends no close_notify, and its absence at the peer's end counts as an ordinary end: what
// runs over these streams knows the length of each message.
// Tests: stream_test.cc.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "rt/stream.h"
#include "rt/tls/context.h"

namespace weir::rt::tls {

class Session;

class Stream final : public rt::Stream {
 public:
  /// Makes the server's end. `loop` is that of `inner`.
  Stream(Loop& loop, std::unique_ptr<rt::Stream> inner, const Context& context);
  /// Makes the client's end, for the server whose name or address is `host`.
  Stream(Loop& loop, std::unique_ptr<rt::Stream> inner, const Context& context,
         const std::string& host);
  ~Stream() override { close(); }

  /// Must end before the first write; a server may also begin by reading. Errors: timed_out, closed
  /// (the peer went away), configuration (the ends do not agree, and the message says on what).
  Task<Result<void>> handshake(MonoTime deadline);
  /// The subject of the peer's verified certificate, spelt as in RFC 2253, if it showed one.
  std::optional<std::string> peer_subject() const;
  /// Returns the fingerprint of the key that the peer has proved to have, or else "".
  std::string peer_key_fingerprint() const;
  /// If the peer did not begin with TLS, its first byte hints at what it is.
  std::optional<std::byte> first_plaintext_byte() const;

  Task<Result<std::size_t>> read_some(MutableBytes into) override;
  Task<Result<void>> write(std::span<const Bytes> parts) override;
  void close() override;
  Endpoint peer() const override;

 private:
  /// Shared with the operations in flight, which may outlive the stream.
  std::shared_ptr<Session> session_;
};

}  // namespace weir::rt::tls
