// Decoys: made-up credentials for users who do not exist.
//
// SCRAM tells a client the salt and the iterations before the client has proved anything. For an
// unknown name they must be the same at every attempt and on every broker, so they are derived from
// a key that the cluster shares. They must also look like those of real users, which depend on the
// tool that made them, so each decoy takes the shape of some real credential.
// Tests: credential_test.cc.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

#include "auth/credential.h"
#include "base/secret.h"

namespace weir::auth {

/// The cluster's key is the record of the kind `secret` that has this name.
inline constexpr std::string_view kDecoyKeyName = "decoys";
inline constexpr std::size_t kDecoyKeyBytes = 32;

class Decoys {
 public:
  explicit Decoys(Secret key) : key_(std::move(key)) {}

  void imitate(const Salting& real);
  /// No password matches the result.
  Credential make(CredentialName name) const;

 private:
  struct Shape {
    std::uint32_t iterations = kIterationsMin;
    std::size_t salt_bytes = kSaltBytes;
    /// The salts of Kafka's Java tools are numbers in base 36.
    bool base36 = false;

    friend auto operator<=>(const Shape&, const Shape&) = default;
  };
  Shape shape_for(ScramMechanism mechanism, Bytes seed) const;

  Secret key_;
  std::set<std::pair<ScramMechanism, Shape>> shapes_;
};

}  // namespace weir::auth
