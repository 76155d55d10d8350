// Guard: what secures a connection between brokers, and tells which key the other side has.
//
// A guard accepts every key whose owner proves to have it. The link then compares the fingerprint
// with the directory's.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "rt/stream.h"

namespace weir::peers {

enum class Side : std::uint8_t { caller, called };

class Guard {
 public:
  struct Secured {
    std::unique_ptr<rt::Stream> stream;
    /// This must succeed before the stream is used, and yields the fingerprint of the other side's
    /// key. Closing the stream ends it. The error `closed` means that the other side went away, and
    /// the message of any other tells a person what called.
    rt::Task<Result<std::string>> handshake;
  };

  virtual ~Guard() = default;
  /// Returns the fingerprint of our own key, which never changes.
  virtual const std::string& key() const = 0;
  virtual Secured secure(rt::Loop& loop, std::unique_ptr<rt::Stream> stream, Side side) = 0;
};

}  // namespace weir::peers
