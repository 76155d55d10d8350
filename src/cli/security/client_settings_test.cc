#include "cli/security/client_settings.h"

#include <gtest/gtest.h>

#include "cli/security/settings_for_test.h"

namespace weir::cli {
namespace {

constexpr const char* kJava = R"(bootstrap.servers=far:1
security.protocol=sasl_ssl
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=ScramLoginModule required username="filed" password="secret";
ssl.truststore.location=trust.p12
ssl.truststore.password=opens
ssl.truststore.type=PKCS12
acks=all
)";

/// The file "client" holds `properties`, and any other holds its own name and a line end.
Result<ClientSettings> read(std::vector<std::string> words, const std::string& properties = "",
                            const Environment& environment = {}) {
  words.insert(words.begin(), {"topic", "list"});
  if (!properties.empty()) words.emplace_back("--command-config=client");
  return client_settings(Typed(words, environment).settings(), [&](const std::string& path) {
    return path == "client" ? properties : path + "\r\n";
  });
}

TEST(ClientSettings, come_from_a_file_for_java) {
  const ClientSettings got = read({}, kJava).value();
  EXPECT_EQ(got.cluster.bootstrap.front().text(), "far:1");
  EXPECT_EQ(got.cluster.credentials->user, "filed");
  EXPECT_EQ(got.cluster.credentials->password.reveal(), "secret");
  EXPECT_EQ(got.cluster.credentials->mechanism(), "SCRAM-SHA-512");
  EXPECT_EQ(got.tls->material.trusted->password.reveal(), "opens");
  EXPECT_TRUE(got.tls->rules.check_host_name);
  EXPECT_TRUE(got.notes.empty());
}

TEST(ClientSettings, options_count_before_the_file) {
  const ClientSettings got =
      read({"-bnear:2", "--user=u", "--password-file=pw", "--tls-ca=ca"}, kJava).value();
  EXPECT_EQ(got.cluster.bootstrap.front().text(), "near:2");
  EXPECT_EQ(got.cluster.credentials->password.reveal(), "pw");
  EXPECT_EQ(got.tls->material.trusted->bytes.reveal(), "ca\r\n");
}

TEST(ClientSettings, the_user_of_the_file_counts_before_the_variable) {
  const Environment admin{{"WEIR_USER", "admin"}, {"WEIR_PASSWORD", "mine"}};
  EXPECT_EQ(read({}, kJava, admin)->cluster.credentials->user, "filed");
  EXPECT_EQ(read({}, "security.protocol=SASL_SSL", admin)->cluster.credentials->user, "admin");
}

TEST(ClientSettings, a_password_never_goes_to_another_user) {
  EXPECT_TRUE(read({"--user=u"}, kJava)->cluster.credentials->password.empty());
  EXPECT_EQ(read({}, kJava, {{"WEIR_PASSWORD", "mine"}})->cluster.credentials->password.reveal(),
            "secret");
}

TEST(ClientSettings, the_certificate_of_a_broker_beside_the_command_turns_no_tls_on) {
  EXPECT_FALSE(read({}, "", {{"WEIR_TLS_CERT", "broker.pem"}})->tls);
  EXPECT_TRUE(read({"--tls-cert=mine.pem"})->tls);
  EXPECT_TRUE(read({}, "", {{"WEIR_TLS_CA", "ca.pem"}})->tls);
}

TEST(ClientSettings, security_keys_without_effect_are_named) {
  EXPECT_EQ(read({}, "ssl.truststore.location=ca\nlinger.ms=1")->notes,
            std::vector<std::string>{"ssl.truststore.location in client has no effect"});
}

TEST(ClientSettings, mistakes_are_refused_with_their_source) {
  const std::pair<Result<ClientSettings>, const char*> cases[] = {
      {read({"--user=u", "--password=x"}), "--password: others can read"},
      {read({"--password-file=pw"}), "--password-file: whose"},
      {read({"--sasl-mechanism=PLAIN"}), "--sasl-mechanism: who"},
      {read({"--tls-key=k"}), "needs its certificate"},
      {read({}, "security.protocol=TLS"), "security.protocol in client: it is none"},
      {read({}, "security.protocol=SASL_SSL"), "names no user"},
      {read({}, "security.protocol=SASL_SSL\nsasl.mechanism=GSSAPI"), "sasl.mechanism in client"}};
  for (const auto& [got, part] : cases) {
    ASSERT_FALSE(got) << part;
    EXPECT_TRUE(got.error().message.contains(part)) << got.error().message;
  }
}

}  // namespace
}  // namespace weir::cli
