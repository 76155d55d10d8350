#include "app/tls_settings.h"

#include <gtest/gtest.h>

namespace weir::app {
namespace {

using rt::tls::ClientAuth;

const ListenOption kSsl{"OUTER", Protocol::ssl, {}};
const ListenOption kSasl{"OUTER", Protocol::sasl_ssl, {}};
const TlsOptions kOwn{.certificate = "own.pem", .key = "own.key"};

TEST(TlsSettings, take_certificate_and_key_from_the_most_specific_place) {
  broker::config::StaticValues given = {{"ssl.keystore.location", "all.p12"},
                                        {"ssl.keystore.password", "p"}};
  const TlsSettings general = tls_settings({}, given, kSsl).value();
  EXPECT_EQ(general.certificates.path, "all.p12");
  EXPECT_EQ(general.certificates.source.password.reveal(), "p");
  EXPECT_EQ(tls_settings(kOwn, given, kSsl).value().key.value().path, "own.key");
  given["listener.name.outer.ssl.keystore.certificate.chain"] = "chain";
  given["listener.name.outer.ssl.keystore.key"] = "key";
  const TlsSettings specific = tls_settings(kOwn, given, kSsl).value();
  EXPECT_EQ(specific.certificates.source.bytes.reveal(), "chain");
  EXPECT_EQ(specific.key.value().source.bytes.reveal(), "key");
}

TEST(TlsSettings, ask_for_client_certificates_beside_sasl_only_by_prefix) {
  TlsOptions own = kOwn;
  own.client_ca = "ca.pem";
  const auto asked = [&](const broker::config::StaticValues& given, const ListenOption& listener) {
    return tls_settings(own, given, listener).value().rules.client_auth;
  };
  EXPECT_EQ(asked({}, kSsl), ClientAuth::required);
  EXPECT_EQ(asked({{"ssl.client.auth", "requested"}}, kSsl), ClientAuth::requested);
  EXPECT_EQ(asked({{"ssl.client.auth", "required"}}, kSasl), ClientAuth::none);
  EXPECT_EQ(asked({{"listener.name.outer.ssl.client.auth", "required"}}, kSasl),
            ClientAuth::required);
}

TEST(TlsSettings, name_the_option_that_is_missing) {
  EXPECT_TRUE(tls_settings({}, {}, kSsl).error().message.contains("--tls-cert"));
  EXPECT_TRUE(tls_settings(kOwn, {{"ssl.client.auth", "required"}}, kSsl)
                  .error()
                  .message.contains("--tls-client-ca"));
}

}  // namespace
}  // namespace weir::app
