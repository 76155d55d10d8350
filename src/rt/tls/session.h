// Session: one OpenSSL connection between two buffers, and the stream that fills and empties them.
// Private to this layer.
//
// OpenSSL never waits here. It reads what has arrived, asks for more, and appends to the output;
// `fill` and `flush` do the waiting. Reading can produce output too, so a reader and a writer may
// both flush, and take turns.
// Tests: stream_test.cc.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "rt/event.h"
#include "rt/stream.h"
#include "rt/tls/openssl.h"

namespace weir::rt::tls {

class Session {
 public:
  Session(Loop& on, std::unique_ptr<rt::Stream> stream, SSL_CTX* context);

  Loop& loop;
  const std::unique_ptr<rt::Stream> inner;
  const Owned<SSL> ssl;
  bool closed = false;

  /// Waits for input, with room for about `wanted` bytes. Returns false at the end of the stream.
  Task<Result<bool>> fill(std::size_t wanted);
  Task<Result<void>> flush();
  std::size_t output_bytes() const { return output_.size(); }
  void expect_output(std::size_t bytes) { output_.reserve(bytes); }
  /// Explains the failure of the last call to OpenSSL. It may leave an alert in the output.
  Error failure();
  /// Returns the peer's first byte, unless TLS may begin with it.
  std::optional<std::byte> first_plaintext_byte() const;

 private:
  static const BIO_METHOD* method();
  static int take_input(BIO* bio, char* into, std::size_t room, std::size_t* taken);
  static int add_output(BIO* bio, const char* from, std::size_t size, std::size_t* added);

  Buffer input_;
  /// This part of `input_` has arrived and is not read yet.
  Bytes unread_;
  std::optional<std::byte> first_byte_;
  std::vector<std::byte> output_;
  bool flushing_ = false;
  Event flushed_;
};

}  // namespace weir::rt::tls
