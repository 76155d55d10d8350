// SASLprep (RFC 4013), which gives the spellings of a Unicode password one form.
//
// Tests: credential_test.cc.
#pragma once

#include <optional>

#include "base/secret.h"

namespace weir::auth {

/// Returns nothing if the password is no UTF-8, has characters that SASLprep forbids, or is longer
/// than kPasswordBytesMax. Characters that Unicode 3.2 did not have are left as they are.
std::optional<Secret> saslprep(const Secret& password);

}  // namespace weir::auth
