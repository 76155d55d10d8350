// TlsGuard: TLS 1.3 with a key that is made at the start and never leaves the process.
//
// Tested in tls_guard_test.cc.
#pragma once

#include "peers/guard.h"
#include "rt/tls/context.h"

namespace weir::peers {

class TlsGuard final : public Guard {
 public:
  /// `context` comes from rt::tls::Context::with_fresh_key.
  explicit TlsGuard(rt::tls::Context context) : context_(std::move(context)) {}

  const std::string& key() const override { return context_.key_fingerprint(); }
  Secured secure(rt::Loop& loop, std::unique_ptr<rt::Stream> stream, Side side) override;

 private:
  rt::tls::Context context_;
};

}  // namespace weir::peers
