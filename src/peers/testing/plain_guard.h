// PlainGuard: a guard that believes whatever key the other side names, and encrypts nothing.
#pragma once

#include <array>
#include <string>
#include <utility>

#include "peers/guard.h"

namespace weir::peers::testing {

class PlainGuard final : public Guard {
 public:
  /// Each side begins with its key and a line break.
  explicit PlainGuard(std::string key) : key_(std::move(key)) {}

  const std::string& key() const override { return key_; }
  Secured secure(rt::Loop&, std::unique_ptr<rt::Stream> stream, Side) override {
    rt::Task<Result<std::string>> handshake = exchange(*stream, key_ + "\n");
    return {std::move(stream), std::move(handshake)};
  }

 private:
  static constexpr std::size_t kKeyBytesMax = 128;

  static rt::Task<Result<std::string>> exchange(rt::Stream& stream, std::string line) {
    const std::array parts{as_bytes(line)};
    WEIR_CO_TRY(co_await stream.write(parts));
    for (std::string key; key.size() <= kKeyBytesMax;) {
      std::array<std::byte, 1> next{};
      const Result<std::size_t> got = co_await stream.read_some(next);
      if (!got || *got == 0) co_return fail(ErrorCode::closed, "the connection was closed");
      if (as_text(next) == "\n") co_return key;
      key += as_text(next);
    }
    co_return fail(ErrorCode::configuration, "it named no key");
  }

  std::string key_;
};

}  // namespace weir::peers::testing
