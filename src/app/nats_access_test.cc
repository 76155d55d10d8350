#include "app/nats_access.h"

#include <gtest/gtest.h>

#include "app/engine_options.h"

namespace weir::app {
namespace {

TEST(NatsLogUrl, names_servers_a_stream_and_files) {
  const NatsLogUrl log =
      parse_nats_log_url("nats://u:p@a:1,tls://b/orders/?replicas=3&creds=/a%40b&ca=c&cert=d&key=e")
          .value();
  EXPECT_EQ(log.nats.urls.reveal(), "nats://u:p@a:1,tls://b");
  EXPECT_EQ(log.stream, "weir-log-orders");
  EXPECT_EQ(log.replicas, 3);
  EXPECT_EQ(log.nats.credentials, "/a@b");
  EXPECT_EQ(log.nats.ca, "c");
  EXPECT_EQ(log.nats.certificate, "d");
  EXPECT_EQ(log.nats.key, "e");
  EXPECT_EQ(parse_nats_log_url("tls://a/n").value().replicas, 1);
}

TEST(NatsLogUrl, a_wrong_one_is_explained_without_its_password) {
  const std::pair<const char*, const char*> wrong[] = {
      {"nats://u:hush@a", "/NAME"},
      {"nats://u:hush@a/", "/NAME"},
      {"nats://u:hush@a/x.y", "/NAME"},
      {"nats://u:hush@a/x/y", "/NAME"},
      {"nats://u:x/hush@a/n", "%2F"},
      {"nats://u:x?hush=1@a/n", "%3F"},
      {"nats://hush@a/n?replicas=6", "from 1 to 5"},
      {"nats://hush@a/n?replica=3", "known are replicas"},
      {"nats://hush@a/n?replicas", "name=value"},
      {"nats://hush@a/n?key=k", "needs cert"}};
  for (const auto& [url, part] : wrong) {
    const Result<NatsLogUrl> log = parse_nats_log_url(url);
    ASSERT_FALSE(log) << url;
    EXPECT_TRUE(log.error().message.contains(part)) << log.error().message;
    EXPECT_FALSE(log.error().message.contains("hush")) << log.error().message;
  }
}

TEST(NatsLogUrl, is_known_by_either_scheme_in_any_case) {
  for (const char* url : {"nats://a/n", "tls://a/n", "NATS://a/n"})
    EXPECT_EQ(kind_of(url), objstore::StoreKind::nats) << url;
  EXPECT_EQ(kind_of("file:///nats://a"), objstore::StoreKind::local);
}

}  // namespace
}  // namespace weir::app
