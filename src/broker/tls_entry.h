// How a client enters through a listener with TLS: the handshake, and who its certificate says it
// is.
// Tests: tests/e2e/test_tls.py.
#pragma once

#include <optional>
#include <string>

#include "auth/principal_mapping.h"
#include "rt/tls/stream.h"

namespace weir::broker {

/// The TLS of one listener. Its owner may replace the context at any time.
struct ListenerTls {
  ListenerTls(rt::tls::Context first, std::optional<auth::PrincipalMapping> mapping)
      : context(std::move(first)), principals(std::move(mapping)) {}

  rt::tls::CurrentContext context;
  /// There is no mapping where SASL decides who a client is.
  std::optional<auth::PrincipalMapping> principals;
};

/// Does the handshake, and returns the principal that the client's certificate proves, if any.
/// Errors: closed if the client went away; others say why it is refused.
rt::Task<Result<std::optional<std::string>>> enter_by_tls(rt::tls::Stream& stream,
                                                          const ListenerTls& tls, MonoTime now);

}  // namespace weir::broker
