// Whatever a client sends as PLAIN, it is refused or means one login, whose password can be
// normalised without a crash.
#include <cstddef>
#include <cstdint>
#include <span>

#include "auth/plain.h"
#include "auth/saslprep.h"
#include "base/bytes.h"
#include "base/ensure.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view message = weir::as_text(std::as_bytes(std::span(data, size)));
  const auto login = weir::auth::parse_plain(message);
  if (!login) return 0;
  ENSURE(message.ends_with(weir::auth::plain_message(*login)));
  weir::auth::saslprep(login->password);
  return 0;
}
