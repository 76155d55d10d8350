#include "auth/jwt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "auth/issuer_for_test.h"
#include "auth/oauth_bearer.h"

namespace weir::auth {
namespace {

using ::testing::HasSubstr;

// These keys and tokens were made with Python's `cryptography`.
constexpr std::string_view kCurveKeys = R"({"keys": [
  {"kty": "oct", "k": "AAAA"},
  {"kty": "EC", "crv": "P-256",
   "x": "bQuhIaoit8xTSwdyH8rHuaXif7YuTMGWtzxM-BIr58I",
   "y": "ZF5bgUvRLh8tmFxN9hEjzWP9vDlhFZnRA4SQK5KZUts"},
  {"kty": "EC", "crv": "P-384",
   "x": "I2EJMAh6LGl1A_OrlABMb6xbTMLNjuBXc11GezOELhgLaY82Ui8XxHMs-oa-i_DQ",
   "y": "TR3yWlIUU8HWqwoFDwEgyNE7I9dPte1B9yE3BYpHbJvHfUexuSmPz8RlAjoZoaFg"}]})";
constexpr const char* kRsaTokens[] = {
    // RS256
    "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhbCIsImV4cCI6MjAwMH0.PvUdEBCjzgEBf4d3Gj8J47I1-AehoQ9UMgFRk0k"
    "4-4RouhY1WweCzxal9NHY92ldGePbVCmPKOQLP7oz9Isiq4qC8QvJDwmFKkBgaObLdC2LXYneiNP371SJt5Ip97jaMut"
    "SiLqHf5OsemfSb4lqRakdrdND1pK776oVt2MCdk0KDym_d7uz25uVQ8MaB0sOAZOhmMlN0Sdmqkr_1YiqEpiq4cDWd2_"
    "Y2whpj5iOjx304qjY9U5r68SlLvXfkzs4orvL-y4zchzmOidYcEXvf9uPyhs3qSEX6d0ObJPmzGxN4u1OED3F3VLm3Mh"
    "ADebURXFyWMElHX7Qgz2KXjj98g",
    // RS384
    "eyJhbGciOiJSUzM4NCJ9.eyJzdWIiOiJhbCIsImV4cCI6MjAwMH0.DLrUV7F_o1enCjhs8wrc854wLTnQxbHAOWLx8q_"
    "YCzVQCRNwR2hPhE6eOLM-Abepx0fA2ngzC08uJrC9dy8e_UX4NTdKn1ha1PH-uLcJoC5vcxjwoU6lKqkOQvIfKQZjh6T"
    "ALgBfAIcd4m0MbBf0jvx0aDU5i-934aY4q1Uh-sOmAwwpYa_HxsvAQjuqUG2GaEE9ZwgC-GaGcikpR6nJUVpmav01pvm"
    "iY7ziDJHRKekTR_4SdRVBkA_cXIaKg0jdV0bkkeG8Ni-yOPSQscAbBkC4YYi4KSSAn8WSi5QNmsOcLyKnhiVMGxfQO2Y"
    "u-_gpmOECnSXZodi6GrUZpnZn7Q",
    // RS512
    "eyJhbGciOiJSUzUxMiJ9.eyJzdWIiOiJhbCIsImV4cCI6MjAwMH0.oN-PhHPdjjvVK92_3FKwGAeiHIUj_wbyuUk-Wis"
    "GlawDGR3umreNStO4bWwoiDPeyDxX-GQYJR73utec9wFeD6tuG7udIsArQ750pKtJluOYdehRkWoGLqqXBTGKMit1Vsu"
    "6yMks-aTLVqup3AQ9TeU_mxzvW-hDMe-41vIoF_P-OeP9rPDwdE8UiZJ_G0LHa_SbZECieD5oz7NV-Kpcnw6-rCvSk3o"
    "B_2lSKiva2jNh_9xackFkxy1j3PDttYEwic0OepUx87pfREGI1X5VmJzVBrH_1XrSF0Ncqv3CgVdBtSRHtOLpWodEJLu"
    "zmCUBaecZfekuXwgl8gz6wpExRg",
    // PS256
    "eyJhbGciOiJQUzI1NiJ9.eyJzdWIiOiJhbCIsImV4cCI6MjAwMH0.qnU53odzttQohVmd98XSpeEQtZEbIwnIEAUW5sL"
    "Qskt4A4ZjoKUT8h5CptwWdAV8SjzQUqv4Q5vWYwA5EdS1TBmqNjmvf1e5CJ_uFbO0s4113ytQPNDToSTqPM11fc8Zh2Y"
    "NhgXJNDDKRaVpF2nziKn7BS7bNSNhMXblJ9tO3SzLliXybDFQADN5UchCz8avyv5RG953LtGZ2IlA2fW-SmAOOmpW43w"
    "bU6jPRS9fLxcAjXxJHWPsYAZfWreM9v8rsj3MXw2ss95--jlzTY1a-6nr3jnJQnW6X8pkbg0-55Xy_Qsc16fVwVpbeE6"
    "NZOCblCoZ8Sh6NAtFh5dnnIvFMQ",
};
constexpr const char* kCurveTokens[] = {
    // ES256
    "eyJhbGciOiJFUzI1NiJ9.eyJzdWIiOiJhbCIsImV4cCI6MjAwMH0.KvwULdhylK2O99_iCcBx7syo_0VBapaa443BWsO"
    "OvpyyCGc76GZ0pVaOZaJqjRZcdS_rMQOZu0Avvw1xp1Enfg",
    // ES384
    "eyJhbGciOiJFUzM4NCJ9.eyJzdWIiOiJhbCIsImV4cCI6MjAwMH0.HHSkGX6SdNgXZhbWR9u1OLl8dahvOiav0591B95"
    "2LDNkkJBCLuMIxUM983IYGXqQAsxt64NZPTESBps_PlaXGPF19kIEyMHP61vsYYBWtEMHi4hUrR1MSJVAIJYh4Zwu",
};

class Jwt : public ::testing::Test {
 protected:
  /// Returns the user, or else why the token is refused.
  std::string check(std::string_view token, std::string_view jwks = test_jwks()) {
    const Result<Bearer> bearer = check_jwt(token, parse_key_set(jwks).value(), rules, now);
    return bearer ? bearer->user : bearer.error().message;
  }
  std::string check_claims(const std::string& claims) {
    return check(signed_token({.claims = "{" + claims + "}"}));
  }
  std::string check_header(const std::string& header, std::string_view jwks = test_jwks()) {
    return check(signed_token({"{" + header + "}", R"({"sub": "al", "exp": 2000})"}), jwks);
  }

  JwtRules rules{.clock_skew = 30s};
  WallMillis now{1'000'000};
};

TEST_F(Jwt, each_algorithm_verifies_with_its_kind_of_key_alone) {
  for (const char* token : kRsaTokens) {
    EXPECT_EQ(check(token), "al") << token;
    EXPECT_THAT(check(token, kCurveKeys), HasSubstr("not signed by")) << token;
  }
  for (const char* token : kCurveTokens) {
    EXPECT_EQ(check(token, kCurveKeys), "al") << token;
    EXPECT_THAT(check(token), HasSubstr("not signed by")) << token;
  }
}

TEST_F(Jwt, changed_claims_break_the_signature) {
  const auto changed = [](std::string token) {
    const std::size_t start = token.find('.') + 1;
    return token.replace(start, token.rfind('.') - start, base64url(R"({"sub":"a","exp":2000})"));
  };
  for (const char* token : kRsaTokens) EXPECT_THAT(check(changed(token)), HasSubstr("not signed"));
  for (const char* token : kCurveTokens)
    EXPECT_THAT(check(changed(token), kCurveKeys), HasSubstr("not signed"));
}

TEST_F(Jwt, a_signature_of_zeros_is_no_signature) {
  const std::string token = kCurveTokens[0];
  for (const std::size_t size : {0, 63, 64})
    EXPECT_THAT(check(token.substr(0, token.rfind('.') + 1) + base64url(std::string(size, '\0')),
                      kCurveKeys),
                HasSubstr("not signed by"));
}

TEST_F(Jwt, refuses_algorithms_without_a_public_key_and_unknown_extensions) {
  for (const char* header : {R"("alg": "none")", R"("alg": "HS256")", R"("kid": "one")"})
    EXPECT_THAT(check_header(header), HasSubstr("not signed with")) << header;
  EXPECT_THAT(check_header(R"("alg": "RS256", "crit": ["b64"])"), HasSubstr("extension"));
}

TEST_F(Jwt, a_key_counts_only_for_its_id_and_algorithm) {
  EXPECT_EQ(check_header(R"("alg": "RS256")"), "al");
  EXPECT_THAT(check_header(R"("alg": "RS256", "kid": "two")"), HasSubstr("not signed by"));
  EXPECT_THAT(check_header(R"("alg": "RS256")", test_jwks(R"("alg": "PS256")")),
              HasSubstr("not signed by"));
}

TEST_F(Jwt, times_count_with_the_skew) {
  EXPECT_EQ(check_claims(R"("sub": "al", "exp": 970.5, "nbf": 1030)"), "al");
  EXPECT_EQ(check_claims(R"("sub": "al", "exp": 1e300)"), "al");
  EXPECT_THAT(check_claims(R"("sub": "al", "exp": 970)"), HasSubstr("expired"));
  EXPECT_THAT(check_claims(R"("sub": "al", "exp": 2000, "nbf": 1031)"), HasSubstr("not valid yet"));
  EXPECT_THAT(check_claims(R"("sub": "al", "exp": "nan")"), HasSubstr("no time of expiry"));
  EXPECT_THAT(check_claims(R"("sub": "al")"), HasSubstr("no time of expiry"));
}

TEST_F(Jwt, issuer_and_audience_must_be_the_expected_ones) {
  rules.issuer = "me";
  rules.audiences = {"weir", "kafka"};
  const std::string rest = R"("sub": "al", "exp": 2000, )";
  EXPECT_EQ(check_claims(rest + R"("iss": "me", "aud": "kafka")"), "al");
  EXPECT_EQ(check_claims(rest + R"("iss": "me", "aud": ["other", "weir"])"), "al");
  EXPECT_THAT(check_claims(rest + R"("iss": "me", "aud": ["other"])"), HasSubstr("audience"));
  EXPECT_THAT(check_claims(rest + R"("iss": "me")"), HasSubstr("audience"));
  EXPECT_THAT(check_claims(rest + R"("iss": "you", "aud": "weir")"), HasSubstr("issuer"));
  EXPECT_THAT(check_claims(rest + R"("aud": "weir")"), HasSubstr("issuer"));
}

TEST_F(Jwt, the_user_comes_from_the_chosen_claim) {
  rules.user_claim = "k8s.name";
  EXPECT_EQ(check_claims(R"("sub": "al", "exp": 2000, "k8s": {"name": "bo"})"), "bo");
  EXPECT_THAT(check_claims(R"("sub": "al", "exp": 2000)"), HasSubstr("no valid user"));
}

TEST_F(Jwt, refuses_what_is_no_token_or_too_long) {
  for (const char* token : {"", ".", "..", "a.b.c.d", "*.e30.", "AAAA.e30.", "e30.e30.*"})
    EXPECT_THAT(check(token), ::testing::StartsWith("the token")) << token;
  EXPECT_THAT(check_claims(R"("exp": 2000, "sub": "al", "x": ")" + std::string(1 << 20, 'x') + '"'),
              HasSubstr("too long"));
}

TEST(KeySet, needs_a_key_that_is_fit_for_signatures) {
  const std::string short_modulus(kTestModulus.substr(0, 172));
  for (const std::string& jwks :
       {std::string("<html>"), std::string(R"({"keys": []})"), test_jwks(R"("use": "enc")"),
        test_jwks(R"("e": "AQ")"), test_jwks(R"("n": ")" + short_modulus + '"'),
        std::string(R"({"keys": [{"kty": "EC", "crv": "P-256", "x": "AQ", "y": "AQ"}]})"),
        std::string(R"({"keys": [{"kty": "EC", "crv": "P-256"}, {"kty": "RSA"}]})")})
    EXPECT_FALSE(parse_key_set(jwks)) << jwks;
}

TEST(BearerMessage, reads_the_example_of_rfc_7628) {
  const BearerMessage message = parse_bearer_message(
                                    "n,a=user@example.com,\1host=server.example.com\1port=143\1"
                                    "auth=Bearer vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==\1\1")
                                    .value();
  EXPECT_EQ(message.acts_as, "user@example.com");
  EXPECT_EQ(message.token, "vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==");
}

TEST(BearerMessage, refuses_a_malformed_one) {
  EXPECT_TRUE(parse_bearer_message("n,,\1auth=bEARER  t\1\1"));
  for (const char* message : {"", "\1", "n,,\1\1", "n,,auth=Bearer t\1\1", "n,,\1auth=Bearer t\1",
                              "n,,\1auth=Basic t\1\1", "\1auth=Bearer t\1\1"})
    EXPECT_FALSE(parse_bearer_message(message)) << message;
}

}  // namespace
}  // namespace weir::auth
