#include "crypto/ed25519.h"

#include <openssl/err.h>
#include <openssl/evp.h>

#include <memory>

namespace weir::crypto {
namespace {

const unsigned char* raw(Bytes bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}
unsigned char* writable(MutableBytes bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}

}  // namespace

Result<Ed25519Signature> ed25519_sign(const Ed25519Seed& seed, Bytes message) {
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, raw(seed), seed.size()),
      EVP_PKEY_free);
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        EVP_MD_CTX_free);
  Ed25519Signature out{};
  std::size_t key_bytes = out.public_key.size();
  std::size_t signature_bytes = out.signature.size();
  if (key && context &&
      EVP_PKEY_get_raw_public_key(key.get(), writable(out.public_key), &key_bytes) == 1 &&
      EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
      EVP_DigestSign(context.get(), writable(out.signature), &signature_bytes, raw(message),
                     message.size()) == 1)
    return out;
  ERR_clear_error();
  return fail(ErrorCode::unsupported, "this machine's OpenSSL does not sign with Ed25519");
}

}  // namespace weir::crypto
