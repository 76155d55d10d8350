// Reads certificates and private keys, telling PEM from PKCS12 by the bytes. Private to this layer.
//
// PEM may have lost its line ends on the way through a file of options or an environment variable.
// Errors: invalid_argument, naming the source and the remedy, never the contents.
// Tests: context_test.cc.
#pragma once

#include <vector>

#include "rt/tls/context.h"
#include "rt/tls/openssl.h"

namespace weir::rt::tls {

struct KeyStore {
  /// The certificate of the key comes first.
  std::vector<Owned<X509>> certificates;
  /// The key is null if the source has none.
  Owned<EVP_PKEY> key;
};

Result<KeyStore> read_key_store(const Source& source);

}  // namespace weir::rt::tls
