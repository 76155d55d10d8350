// PublicKey: an RSA or elliptic-curve key that verifies the signatures of web tokens (RFC 7518).
//
// A key never changes, so any thread may use it. Tests: auth/jwt_test.cc.
#pragma once

#include <cstdint>
#include <memory>

#include "base/bytes.h"
#include "base/result.h"

struct evp_pkey_st;

namespace weir::crypto {

enum class SignatureScheme : std::uint8_t { rs256, rs384, rs512, ps256, es256, es384 };

class PublicKey {
 public:
  enum class Kind : std::uint8_t { rsa, p256, p384 };
  /// All numbers are unsigned, with the high byte first.
  struct RsaNumbers {
    Bytes modulus;
    Bytes exponent;
  };
  struct CurvePoint {
    Bytes x;
    Bytes y;
  };
  /// Errors of these two: invalid_argument, also for a key that is too weak or too large.
  static Result<PublicKey> of_rsa(const RsaNumbers& numbers);
  static Result<PublicKey> of_curve(Kind curve, const CurvePoint& point);

  struct Signed {
    Bytes message;
    /// A signature on a curve is its two numbers side by side, each as long as a coordinate.
    Bytes signature;
  };
  /// Returns false as well if the scheme is for another kind of key.
  bool verifies(SignatureScheme scheme, const Signed& input) const;

 private:
  struct Release {
    void operator()(evp_pkey_st* key) const;
  };
  PublicKey(Kind kind, evp_pkey_st* key) : kind_(kind), key_(key) {}

  Kind kind_;
  std::unique_ptr<evp_pkey_st, Release> key_;
};

}  // namespace weir::crypto
