#include "rt/tls/context.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "rt/tls/certificates_for_test.h"

namespace weir::rt::tls {
namespace {

using ::testing::HasSubstr;

std::string replaced(std::string text, std::string_view line_end) {
  for (std::size_t at = text.find('\n'); at != std::string::npos;
       at = text.find('\n', at + line_end.size()))
    text.replace(at, 1, line_end);
  return text;
}

class Contexts : public ::testing::Test {
 protected:
  static std::string problem(const Material& material, const ServerRules& rules = {}) {
    const Result<Context> context = Context::for_server(material, rules);
    return context ? "" : context.error().message;
  }
  static std::string problem(std::string bytes, std::string password = "") {
    return problem({Source{"file", Secret(std::move(bytes)), Secret(std::move(password))}});
  }

  TestCertificate authority_{"ca"};
  TestCertificate own_{"broker", &authority_};
};

TEST_F(Contexts, take_pem_as_editors_and_files_of_options_leave_it) {
  const std::string pem = own_.key_pem() + "\nsubject=some words\n" + own_.pem() + authority_.pem();
  for (const std::string_view line_end : {"\n", "\r\n", "\r", " ", "", "\\n", " \\\n  ", "\n\n"})
    EXPECT_EQ(problem(replaced(pem, line_end)), "") << line_end;
  EXPECT_EQ(problem("\xef\xbb\xbf\"" + pem + "\""), "");
}

TEST_F(Contexts, open_keys_and_pkcs12_with_their_password) {
  for (const std::string& bytes : {own_.pem() + own_.key_pem("secret"), own_.pkcs12("secret")}) {
    EXPECT_EQ(problem(bytes, "secret"), "");
    EXPECT_THAT(problem(bytes, "other"), HasSubstr("password is missing or wrong"));
    EXPECT_THAT(problem(bytes), HasSubstr("password is missing or wrong"));
  }
}

TEST_F(Contexts, name_what_is_wrong_with_a_file) {
  EXPECT_THAT(problem("\xfe\xed\xfe\xed...."), HasSubstr("keytool -importkeystore"));
  EXPECT_THAT(problem(""), HasSubstr("neither PEM nor PKCS12"));
  EXPECT_THAT(problem("\xff\xfe-"), HasSubstr("UTF-16"));
  EXPECT_THAT(problem(own_.pem()), HasSubstr("holds no private key"));
  EXPECT_THAT(problem(own_.key_pem()), HasSubstr("holds no certificate"));
  EXPECT_THAT(problem(own_.pem() + authority_.key_pem()), HasSubstr("does not belong"));
  EXPECT_THAT(problem(own_.pem().erase(100, 64)), HasSubstr("damaged certificate"));
}

TEST_F(Contexts, refuse_a_file_that_is_cut_anywhere) {
  for (const std::string& whole : {own_.pem() + own_.key_pem(), own_.pkcs12("")})
    for (std::size_t size = 0; size + 30 < whole.size(); size += 7)
      EXPECT_NE(problem(whole.substr(0, size)), "") << size;
}

TEST_F(Contexts, refuse_rules_that_nobody_could_meet) {
  const Material material{own_.identity()};
  EXPECT_THAT(problem(material, {.versions = {"TLSv1.1"}}), HasSubstr("neither"));
  EXPECT_THAT(problem(material, {.ciphers = {"ROT13"}}), HasSubstr("no cipher suite ROT13"));
  EXPECT_THAT(problem(material, {.versions = {"TLSv1.2"}, .ciphers = {"TLS_AES_128_GCM_SHA256"}}),
              HasSubstr("none of the cipher suites"));
  EXPECT_THAT(problem(material, {ClientAuth::requested}), HasSubstr("authority"));
}

TEST_F(Contexts, expire_with_the_first_certificate_of_their_chain) {
  const TestCertificate brief("brief", nullptr, 10);
  const auto expiry = [](const std::string& pem) {
    return Context::for_server({Source{"file", Secret(pem)}}, {}).value().expiry().value().value;
  };
  const std::string own = own_.identity().bytes.reveal();
  EXPECT_EQ((expiry(own) - expiry(own + brief.pem()) + 43'200'000) / 86'400'000, 20);
}

TEST_F(Contexts, are_valid_only_from_their_beginning_to_their_end) {
  const Context context = Context::for_server({own_.identity()}, {}).value();
  const auto valid_days_before_the_end = [&](std::int64_t days) {
    return context.is_valid_at(WallMillis(context.expiry().value().value - days * 86'400'000));
  };
  EXPECT_FALSE(valid_days_before_the_end(131));
  EXPECT_TRUE(valid_days_before_the_end(129));
  EXPECT_FALSE(valid_days_before_the_end(-1));
}

}  // namespace
}  // namespace weir::rt::tls
