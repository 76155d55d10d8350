#include "auth/decoys.h"

#include <array>
#include <span>

#include "base/hash.h"

namespace weir::auth {
namespace {

constexpr std::string_view kBase36 = "0123456789abcdefghijklmnopqrstuvwxyz";
/// Java's number has 130 bits, so if it has this many digits, the first is a one.
constexpr std::size_t kJavaSaltBytesMax = 26;

}  // namespace

void Decoys::imitate(const Salting& real) {
  if (shapes_.size() >= kDecoyShapesMax) return;
  shapes_.emplace(real.mechanism,
                  Shape{.iterations = real.iterations,
                        .salt_bytes = real.salt.size(),
                        .base36 = real.salt.find_first_not_of(kBase36) == std::string::npos});
}

/// The choice is a rendezvous hash, so a new shape leaves most decoys as they were.
Decoys::Shape Decoys::shape_for(ScramMechanism mechanism, Bytes seed) const {
  Shape best;
  std::uint64_t best_weight = 0;
  for (const auto& [of, shape] : shapes_) {
    if (of != mechanism) continue;
    const std::array<std::uint64_t, 3> words{shape.iterations, shape.salt_bytes, shape.base36};
    const std::uint64_t weight = rendezvous_weight(seed, std::as_bytes(std::span(words)));
    if (weight < best_weight) continue;
    best = shape;
    best_weight = weight;
  }
  return best;
}

Credential Decoys::make(CredentialName name) const {
  // The shape does not depend on the mechanism, because one tool usually makes both credentials.
  const crypto::Sha256 seed =
      crypto::hmac_sha256({.key = as_bytes(key_.reveal()), .message = as_bytes(name.user)});
  const Shape shape = shape_for(name.mechanism, seed);
  std::string salt;
  while (salt.size() < shape.salt_bytes) {
    const std::string so_far = std::string(to_string(name.mechanism)) + salt;
    salt += as_text(crypto::hmac_sha512({.key = seed, .message = as_bytes(so_far)}));
  }
  salt.resize(shape.salt_bytes);
  if (shape.base36) {
    for (char& c : salt) c = kBase36[static_cast<unsigned char>(c) % kBase36.size()];
    if (salt.size() == kJavaSaltBytesMax || salt.front() == '0') salt.front() = '1';
  }
  // Nobody knows a text whose digest is all zeros.
  const Secret zeros(std::string(digest_bytes(name.mechanism), '\0'));
  return {.salting = {.mechanism = name.mechanism,
                      .salt = std::move(salt),
                      .iterations = shape.iterations},
          .keys = {{.stored = zeros, .server = zeros}}};
}

}  // namespace weir::auth
