// Keys that are known by their fingerprint, and not by an authority. Private to this layer.
//
// Tested in peers/tls_guard_test.cc.
#pragma once

#include <string>

#include "rt/tls/openssl.h"

namespace weir::rt::tls {

/// Returns the SHA-256 of the SubjectPublicKeyInfo in base64url, or "" without a certificate.
std::string key_fingerprint_of(const X509* certificate);

}  // namespace weir::rt::tls
