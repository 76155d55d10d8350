#include "auth/credential.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "auth/decoys.h"
#include "auth/saslprep.h"

namespace weir::auth {
namespace {

using enum ScramMechanism;

std::string normalised(const char* text) {
  return saslprep(Secret(text)).value_or(Secret("refused")).reveal();
}

Credential credential(const char* password) {
  return credential_of_password({.salt = "salt"}, Secret(password)).value();
}

TEST(Saslprep, follows_the_examples_of_rfc_4013) {
  EXPECT_EQ(normalised("I\u00adX"), "IX");
  EXPECT_EQ(normalised("USER"), "USER");
  EXPECT_EQ(normalised("\u00aa"), "a");
  EXPECT_EQ(normalised("\u2168"), "IX");
  EXPECT_EQ(normalised("\a"), "refused");
  EXPECT_EQ(normalised("\u06271"), "refused");
}

TEST(Saslprep, has_room_for_the_character_that_grows_most) {
  EXPECT_EQ(normalised("\ufdfa").size(), 33u);
}

TEST(Credential, plain_accepts_each_spelling_of_a_unicode_password) {
  const Credential decomposed = credential("cafe\u0301");
  EXPECT_TRUE(password_matches(decomposed, Secret("cafe\u0301")));
  EXPECT_TRUE(password_matches(decomposed, Secret("caf\u00e9")));
  EXPECT_TRUE(password_matches(credential("caf\u00e9"), Secret("cafe\u0301")));
  EXPECT_FALSE(password_matches(decomposed, Secret("cafe")));
}

TEST(Credential, a_password_that_cannot_be_normalised_counts_as_typed) {
  for (const char* password : {"a\tb", "\xff\xc3", "\u00ad"}) {
    const Credential known = credential(password);
    EXPECT_EQ(known.keys.size(), 1u);
    EXPECT_TRUE(password_matches(known, Secret(password)));
  }
}

TEST(Credential, refuses_what_is_out_of_bounds) {
  const Secret salted(std::string(32, 'p'));
  EXPECT_TRUE(credential_of_salted({.salt = "s", .iterations = 16'384}, salted));
  EXPECT_FALSE(credential_of_salted({.salt = "s", .iterations = 16'385}, salted));
  EXPECT_FALSE(credential_of_salted({.salt = "s", .iterations = 4'095}, salted));
  EXPECT_FALSE(credential_of_salted({.salt = ""}, salted));
  EXPECT_FALSE(credential_of_salted({.salt = std::string(kSaltBytesMax + 1, 's')}, salted));
  EXPECT_FALSE(credential_of_salted({.mechanism = sha512, .salt = "s"}, salted));
  EXPECT_FALSE(credential_of_password({.salt = "s"}, Secret()));
}

TEST(Decoys, a_salt_depends_on_key_user_and_mechanism_alone) {
  const auto salt = [](const char* key, CredentialName name) {
    return Decoys(Secret(key)).make(name).salting.salt;
  };
  EXPECT_EQ(salt("k", {"a", sha256}), salt("k", {"a", sha256}));
  EXPECT_NE(salt("k", {"a", sha256}), salt("l", {"a", sha256}));
  EXPECT_NE(salt("k", {"a", sha256}), salt("k", {"b", sha256}));
  EXPECT_NE(salt("k", {"a", sha256}), salt("k", {"a", sha512}));
}

TEST(Decoys, look_like_the_real_credentials_of_their_mechanism) {
  Decoys decoys(Secret("key"));
  decoys.imitate({.mechanism = sha512, .salt = "d9x0kq3mz7a1b5c8e2f4g6h0j", .iterations = 8'192});
  decoys.imitate({.mechanism = sha512, .salt = std::string(100, '\xff')});
  decoys.imitate({.mechanism = sha256, .salt = "other", .iterations = 5'000});
  std::set<std::string> seen;
  for (int i = 0; i < 50; ++i) {
    const Salting made = decoys.make({std::to_string(i), sha512}).salting;
    const bool text = std::ranges::all_of(made.salt, [](char c) { return c >= '0' && c <= 'z'; });
    seen.insert(std::to_string(made.iterations) + " " + std::to_string(made.salt.size()) +
                (text ? " text" : " bytes"));
  }
  EXPECT_EQ(seen, (std::set<std::string>{"8192 25 text", "4096 100 bytes"}));
}

}  // namespace
}  // namespace weir::auth
