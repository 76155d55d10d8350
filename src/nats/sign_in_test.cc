#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crypto/base64.h"
#include "nats/credentials.h"
#include "nats/sim/fixture_for_test.h"
#include "rt/tls/certificates_for_test.h"
#include "rt/tls/stream.h"

namespace weir::nats {
namespace {

using testing::HasSubstr;
using testing::Not;

// The key's bytes are 0 to 31. OpenSSL's command line made the signature, of "nonce-1".
constexpr const char* kSeed = "SUAAAAICAMCAKBQHBAEQUCYMBUHA6EARCIJRIFIWC4MBSGQ3DQOR4H776Y";
constexpr const char* kAccountSeed = "SAAAAAICAMCAKBQHBAEQUCYMBUHA6EARCIJRIFIWC4MBSGQ3DQOR4HYMHI";
constexpr const char* kPublicKey = "UAB2CB576PHBBPQ5ODORRZ2LYCMWPZGWGCN2KDK7DXOIMZASKUY3RLKK";
constexpr const char* kSignature =
    "Aj_HcjDZwFlZktcyYu97JAgWYctxzcaFc0SikCYG0tfchHcFVhub4zZnHvakWWBUcdmRZEtv5hiISSzXSYZ5BA";

std::string jwt_until(std::int64_t seconds) {
  const std::string claims = "{\"exp\":" + std::to_string(seconds) + "}";
  return "eyJ0." + crypto::base64_encode(as_bytes(claims), crypto::Base64::url_safe) + ".c2ln";
}

std::string creds(const std::string& jwt, const std::string& seed, const std::string& end = "\n") {
  return "-----BEGIN NATS USER JWT-----" + end + jwt + end + "------END NATS USER JWT------" + end +
         end + "**** IMPORTANT ****" + end + "-----BEGIN USER NKEY SEED-----" + end + seed + end +
         "------END USER NKEY SEED------";
}

TEST(Urls, have_a_default_port_and_inherit_from_the_one_before) {
  const auto urls = parse_urls(" TLS://me:p%2Cw@d@a/ , [::1]:5,,nats://t0ken@c\r\n").value();
  ASSERT_EQ(urls.size(), 3u);
  EXPECT_EQ(urls[0].text(), "tls://a:4222");
  EXPECT_EQ(urls[1].text(), "tls://[::1]:5");
  EXPECT_EQ(urls[1].user + " " + urls[1].password.reveal(), "me p,w@d");
  EXPECT_EQ(urls[2].text() + urls[2].user + urls[2].token.reveal(), "nats://c:4222t0ken");
}

TEST(Urls, a_refusal_repeats_no_secret) {
  for (const char* text : {"", "http://hush@a", "nats://u:hush", "nats://hush@", "nats://hush@a:0",
                           "nats://hush@a:65536", "nats://hush@a/b", "nats://hush%zz@a",
                           "nats://hush,hush@a", "nats://hush@[::1", "nats://hush@a b"}) {
    const auto urls = parse_urls(text);
    ASSERT_FALSE(urls) << text;
    EXPECT_THAT(urls.error().message, Not(HasSubstr("hush")));
  }
}

TEST(Credentials, are_read_as_people_save_them) {
  for (const char* end : {"\n", "\r\n", "\r", " ", " \t\n\n  "}) {
    const Credentials read =
        parse_credentials("\xef\xbb\xbf" + creds(jwt_until(7), kSeed, end)).value();
    EXPECT_EQ(read.jwt.reveal(), jwt_until(7));
    EXPECT_EQ(read.expires, WallMillis(7'000));
    const Proof proof = sign_nonce(read, "nonce-1").value();
    EXPECT_EQ(proof.nkey, kPublicKey);
    EXPECT_EQ(proof.signature, kSignature);
    EXPECT_FALSE(sign_nonce(read, "{\"a\":1}"));
  }
}

TEST(Credentials, a_refusal_says_what_is_wrong_with_the_file) {
  std::string typo = kSeed;
  typo[30] = 'Z';
  const std::vector<std::pair<std::string, std::string>> cases{
      {"", "no NKey seed"},
      {jwt_until(1), "no NKey seed"},
      {creds(jwt_until(1), typo), "seed is damaged"},
      {creds(jwt_until(1), typo.substr(0, 40)), "seed is damaged"},
      {creds(jwt_until(1), kAccountSeed), "belongs to an account"},
      {creds("eyJ0.ey\nJ0.c2ln", kSeed), "on one line"},
      {"\xff\xfe-", "UTF-16"}};
  for (const auto& [text, why] : cases) {
    const Result<Credentials> read = parse_credentials(text);
    ASSERT_FALSE(read) << why;
    EXPECT_THAT(read.error().message, testing::AllOf(HasSubstr(why), Not(HasSubstr("AAAAI"))));
  }
}

struct SignIn : testing::Test, sim::Fixture {
  /// Returns "" if a new client gets in, and else the error.
  std::string attempt(const std::string& urls = "nats") {
    options.servers = parse_urls(urls).value();
    latest = &make_client(node, options);
    const Result<void> done = run(latest->connect(soon(20s)));
    return done ? "" : describe(done.error());
  }
  void save(const std::string& text) {
    const auto file = node.files().open("/user.creds", rt::OpenMode::create_or_open).value();
    const Bytes parts[] = {as_bytes(text)};
    ASSERT_TRUE(file->truncate(0) && file->write_at(0, parts));
    options.credentials_file = "/user.creds";
  }
  static rt::Task<Result<std::unique_ptr<rt::Stream>>> accept_tls(rt::Loop& loop,
                                                                  std::unique_ptr<rt::Stream> inner,
                                                                  rt::tls::Context context) {
    auto stream = std::make_unique<rt::tls::Stream>(loop, std::move(inner), context);
    WEIR_CO_TRY(co_await stream->handshake(loop.now() + 1min));
    co_return std::move(stream);
  }
  void serve_tls(const std::string& host, rt::tls::ClientAuth auth = rt::tls::ClientAuth::none) {
    const rt::tls::Material material{
        .certificates = rt::tls::TestCertificate(host, &authority).identity(),
        .trusted = authority.trusted()};
    const auto context = rt::tls::Context::for_server(material, {auth}).value();
    server.options().secure = [&loop = server_node.loop(), context](auto inner) {
      return accept_tls(loop, std::move(inner), context);
    };
  }
  void trust(std::optional<rt::tls::Source> own = {}) {
    options.tls = &node.make<rt::tls::CurrentContext>(
        rt::tls::Context::for_client(
            {.certificates = std::move(own), .trusted = authority.trusted()})
            .value());
  }

  rt::tls::TestCertificate authority{"authority"};
  ClientOptions options;
  Client* latest = nullptr;
};

TEST_F(SignIn, takes_passwords_and_tokens_from_the_url_or_the_options) {
  server.options().admits = [](const sim::SignIn& shown) {
    return (shown.user == "me" && shown.password == "\"\r\n") || shown.token == "t0ken";
  };
  EXPECT_THAT(attempt(), testing::StartsWith("configuration: "));
  EXPECT_EQ(attempt("me:%22%0D%0A@nats"), "");
  options.token = Secret("t0ken");
  EXPECT_EQ(attempt(), "");
  EXPECT_THAT(attempt("me:hush@nats"),
              testing::AllOf(HasSubstr("nats://nats:4222"), Not(HasSubstr("hush"))));
}

TEST_F(SignIn, a_seed_alone_signs_the_nonce_as_its_public_key) {
  server.options().admits = [](const sim::SignIn& shown) {
    return shown.nkey == kPublicKey &&
           shown.signature == sign_nonce(*parse_credentials(kSeed), shown.nonce)->signature;
  };
  save(kSeed);
  EXPECT_EQ(attempt(), "");
}

TEST_F(SignIn, expired_credentials_are_named_and_their_successors_are_picked_up) {
  const std::int64_t end = node.wall_now().value / 1000 + 60;
  std::string valid = jwt_until(end);
  server.options().admits = [&](const sim::SignIn& shown) { return shown.jwt == valid; };
  save(creds(valid, kSeed));
  ASSERT_EQ(attempt(), "");
  world.run_for(61s);
  valid = jwt_until(end + 3600);
  server.drop_clients("User Authentication Expired");
  world.run_for(10s);
  EXPECT_THAT(latest->problem(), HasSubstr("/user.creds expired at 2026-01-01T00:01:00Z"));
  save(creds(valid, kSeed));
  world.run_for(3s);
  EXPECT_EQ(latest->problem(), "");
}

TEST_F(SignIn, a_missing_credentials_file_is_named_but_credentials_as_text_are_not) {
  options.credentials_file = "/none.creds";
  EXPECT_THAT(attempt(), HasSubstr("/none.creds cannot be used"));
  options.credentials_file = creds(jwt_until(1), kSeed);
  EXPECT_THAT(attempt(), testing::AllOf(HasSubstr("given as text"), Not(HasSubstr(kSeed))));
}

TEST_F(SignIn, refuses_servers_that_weir_cannot_use) {
  model.options().version = {2, 8, 4};
  EXPECT_THAT(attempt(), testing::AllOf(HasSubstr("unsupported"), HasSubstr("2.8.4")));
  model.options().version = {2, 10, 0};
  server.options().jetstream = false;
  EXPECT_THAT(attempt(), HasSubstr("without JetStream"));
  server.options().jetstream = true;
  server.options().denied_subscribe = {"_INBOX.>"};
  EXPECT_THAT(attempt(), HasSubstr("may not subscribe to _INBOX.>"));
}

TEST_F(SignIn, sends_no_secret_in_the_clear_when_tls_is_asked_for) {
  bool shown = false;
  server.options().admits = [&](const sim::SignIn&) { return shown = true; };
  EXPECT_THAT(attempt("tls://t0ken@nats"), HasSubstr("does not offer"));
  trust();
  EXPECT_THAT(attempt("nats://t0ken@nats"), HasSubstr("does not offer"));
  EXPECT_FALSE(shown);
}

TEST_F(SignIn, tls_checks_the_authority_and_the_name) {
  serve_tls("nats");
  EXPECT_THAT(attempt(), testing::StartsWith("configuration: "));
  trust();
  ASSERT_EQ(attempt(), "");
  EXPECT_TRUE(run(JetStream(*latest).account_info(soon())));
  serve_tls("other");
  EXPECT_THAT(attempt(), HasSubstr("TLS handshake"));
}

TEST_F(SignIn, tls_may_come_first_and_show_a_certificate) {
  serve_tls("nats", rt::tls::ClientAuth::required);
  server.options().tls_first = true;
  trust();
  EXPECT_THAT(attempt(), HasSubstr("wants the TLS handshake first"));
  options.tls_first = true;
  EXPECT_NE(attempt(), "");
  trust(rt::tls::TestCertificate("weir", &authority).identity());
  EXPECT_EQ(attempt(), "");
}

}  // namespace
}  // namespace weir::nats
