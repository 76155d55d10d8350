#include "crypto/md5.h"

#include <openssl/err.h>
#include <openssl/evp.h>

#include <bit>

namespace weir::crypto {

std::optional<Md5> md5(Bytes bytes) {
  std::array<unsigned char, sizeof(Md5)> digest{};
  if (EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, EVP_md5(), nullptr) == 1)
    return std::bit_cast<Md5>(digest);
  ERR_clear_error();
  return std::nullopt;
}

}  // namespace weir::crypto
