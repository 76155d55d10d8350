// The records of credentials and delegation tokens, as docs/formats/security.md describes them. The
// keys were computed with Python's hashlib.
#include <gtest/gtest.h>

#include "auth/credential.h"
#include "auth/delegation_token.h"
#include "auth/fields.h"

namespace weir::auth {
namespace {

TEST(CredentialRecord, has_the_documented_bytes) {
  Credential credential = credential_of_password({.salt = "salt"}, Secret("pencil")).value();
  credential.serial = 7;
  EXPECT_EQ(to_hex(as_bytes(credential_key({"al", ScramMechanism::sha256}))), "0002616c000131");
  EXPECT_EQ(to_hex(as_bytes(credential_value(credential))),
            "000137000434303936000473616c740040"
            "bbe88bb3da86e31a73f27e22045265cdefdf54e8cfda386a4085f1fcd0221524"
            "7a5421e304f8f1ea5e669c170719628487629be044923a77b1400577f202cb22");
}

TEST(CredentialRecord, is_read_back_with_both_forms_of_a_password) {
  const Salting salting{.mechanism = ScramMechanism::sha512, .salt = "salt"};
  const std::string value =
      credential_value(credential_of_password(salting, Secret("\u2168")).value());
  const Credential read = parse_credential(ScramMechanism::sha512, value).value();
  EXPECT_EQ(read.keys.size(), 2u);
  EXPECT_EQ(credential_value(read), value);
  const std::string key = credential_key({"al", ScramMechanism::sha512});
  EXPECT_EQ(parse_credential_key(key).value().user, "al");
  EXPECT_EQ(parse_credential_key(key).value().mechanism, ScramMechanism::sha512);
}

TEST(CredentialRecord, is_nothing_if_a_field_makes_no_sense) {
  const std::string keys(64, 'k');
  const auto parses = [](std::initializer_list<std::string_view> fields) {
    return parse_credential(ScramMechanism::sha256, join_fields(fields)).has_value();
  };
  EXPECT_TRUE(parses({"1", "4096", "s", keys}));
  EXPECT_FALSE(parses({"1", "4096", "s"}));
  EXPECT_FALSE(parses({"-1", "4096", "s", keys}));
  EXPECT_FALSE(parses({"1", "4294971392", "s", keys}));
  EXPECT_FALSE(parses({"1", "4096", "", keys}));
  EXPECT_FALSE(parses({"1", "4096", "s", ""}));
  EXPECT_FALSE(parse_credential_key(join_fields({"al", "3"})));
}

TEST(TokenRecord, has_the_documented_bytes_and_is_read_back) {
  const std::string value =
      token_value({"id", "U:o", "U:q", join_renewers({"U:a", "U:b"}), 1, 2, 3, "d", "x", "y"});
  EXPECT_EQ(to_hex(as_bytes(value)),
            "0003553a6f0003553a710008553a6100553a6200"
            "000131000132000133000164000178000179");
  const DelegationToken read = parse_token({"id", value}).value();
  EXPECT_EQ(token_value(read), value);
  EXPECT_EQ(read.renewer_list(), (std::vector<std::string_view>{"U:a", "U:b"}));
  EXPECT_FALSE(parse_token({"id", join_fields({"o", "q", "", "1", "soon", "3", "d", "x", "y"})}));
}

TEST(TokenRecord, holds_the_digest_of_an_hmac_of_its_id) {
  EXPECT_EQ(to_hex(as_bytes(hmac_digest(token_hmac(Secret("key"), "id")))),
            "883930c64c898352ac819bd9c2cf7cbcc1584432b49e3ff4503c08519b2e24d3");
}

}  // namespace
}  // namespace weir::auth
