#include "crypto/public_key.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include <vector>

#include "base/narrow.h"
#include "crypto/limits.h"

namespace weir::crypto {
namespace {

template <class T>
using Owned = std::unique_ptr<T, void (*)(T*)>;

template <class T>
Owned<T> own(T* object, void (*release)(T*)) {
  ENSURE(object != nullptr);
  return {object, release};
}

const unsigned char* as_openssl(Bytes bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

Owned<BIGNUM> number_of(Bytes bytes) {
  return own(BN_bin2bn(as_openssl(bytes), narrow<int>(bytes.size()), nullptr), BN_free);
}

std::size_t coordinate_bytes(PublicKey::Kind curve) {
  return curve == PublicKey::Kind::p256 ? 32 : 48;
}

/// Returns null if the parameters make no key.
EVP_PKEY* key_of(const char* algorithm, OSSL_PARAM_BLD* builder) {
  const auto parameters = own(OSSL_PARAM_BLD_to_param(builder), OSSL_PARAM_free);
  const auto context =
      own(EVP_PKEY_CTX_new_from_name(nullptr, algorithm, nullptr), EVP_PKEY_CTX_free);
  EVP_PKEY* key = nullptr;
  ENSURE(EVP_PKEY_fromdata_init(context.get()) == 1);
  if (EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) == 1)
    return key;
  // TLS on the same thread would take a leftover error for its own.
  ERR_clear_error();
  return nullptr;
}

/// OpenSSL wants the two numbers of a signature on a curve in DER.
std::vector<std::byte> der_of(Bytes signature) {
  const std::size_t half = signature.size() / 2;
  const auto pair = own(ECDSA_SIG_new(), ECDSA_SIG_free);
  ENSURE(ECDSA_SIG_set0(pair.get(), number_of(signature.first(half)).release(),
                        number_of(signature.last(half)).release()) == 1);
  std::vector<std::byte> der(narrow<std::size_t>(i2d_ECDSA_SIG(pair.get(), nullptr)));
  auto* out = reinterpret_cast<unsigned char*>(der.data());
  i2d_ECDSA_SIG(pair.get(), &out);
  return der;
}

PublicKey::Kind kind_for(SignatureScheme scheme) {
  if (scheme == SignatureScheme::es256) return PublicKey::Kind::p256;
  return scheme == SignatureScheme::es384 ? PublicKey::Kind::p384 : PublicKey::Kind::rsa;
}

const EVP_MD* digest_for(SignatureScheme scheme) {
  if (scheme == SignatureScheme::rs384 || scheme == SignatureScheme::es384) return EVP_sha384();
  return scheme == SignatureScheme::rs512 ? EVP_sha512() : EVP_sha256();
}

bool use_pss(EVP_PKEY_CTX* context) {
  return EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PSS_PADDING) == 1 &&
         EVP_PKEY_CTX_set_rsa_pss_saltlen(context, RSA_PSS_SALTLEN_DIGEST) == 1;
}

}  // namespace

void PublicKey::Release::operator()(evp_pkey_st* key) const { EVP_PKEY_free(key); }

Result<PublicKey> PublicKey::of_rsa(const RsaNumbers& numbers) {
  if (numbers.modulus.size() > limits::rsa_modulus_bytes_max ||
      numbers.exponent.size() > limits::rsa_exponent_bytes_max)
    return fail(ErrorCode::invalid_argument, "the RSA key is too large");
  const Owned<BIGNUM> modulus = number_of(numbers.modulus);
  const Owned<BIGNUM> exponent = number_of(numbers.exponent);
  if (BN_num_bytes(modulus.get()) < limits::rsa_modulus_bytes_min ||
      BN_num_bits(exponent.get()) < 2)
    return fail(ErrorCode::invalid_argument, "the RSA key is too weak");
  const auto builder = own(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  ENSURE(OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get()) == 1);
  ENSURE(OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get()) == 1);
  EVP_PKEY* key = key_of("RSA", builder.get());
  if (key == nullptr) return fail(ErrorCode::invalid_argument, "the numbers are no RSA key");
  return PublicKey(Kind::rsa, key);
}

Result<PublicKey> PublicKey::of_curve(Kind curve, const CurvePoint& point) {
  ENSURE(curve != Kind::rsa);
  const std::size_t size = coordinate_bytes(curve);
  // A 4 marks a point that is not compressed. Some issuers drop the leading zeros of a coordinate.
  std::vector<std::byte> encoded{std::byte{4}};
  for (const Bytes coordinate : {point.x, point.y}) {
    if (coordinate.size() > size)
      return fail(ErrorCode::invalid_argument, "the point is too large");
    encoded.resize(encoded.size() + size - coordinate.size());
    encoded.insert(encoded.end(), coordinate.begin(), coordinate.end());
  }
  const auto builder = own(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  ENSURE(OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME,
                                         curve == Kind::p256 ? "P-256" : "P-384", 0) == 1);
  ENSURE(OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, encoded.data(),
                                          encoded.size()) == 1);
  EVP_PKEY* key = key_of("EC", builder.get());
  if (key == nullptr) return fail(ErrorCode::invalid_argument, "the point is not on the curve");
  return PublicKey(curve, key);
}

bool PublicKey::verifies(SignatureScheme scheme, const Signed& input) const {
  if (kind_for(scheme) != kind_) return false;
  Bytes signature = input.signature;
  std::vector<std::byte> der;
  if (kind_ != Kind::rsa) {
    if (signature.size() != 2 * coordinate_bytes(kind_)) return false;
    der = der_of(signature);
    signature = der;
  }
  const auto context = own(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  EVP_PKEY_CTX* of_key = nullptr;
  const bool valid =
      EVP_DigestVerifyInit(context.get(), &of_key, digest_for(scheme), nullptr, key_.get()) == 1 &&
      (scheme != SignatureScheme::ps256 || use_pss(of_key)) &&
      EVP_DigestVerify(context.get(), as_openssl(signature), signature.size(),
                       as_openssl(input.message), input.message.size()) == 1;
  ERR_clear_error();
  return valid;
}

}  // namespace weir::crypto
