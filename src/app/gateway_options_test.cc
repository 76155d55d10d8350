#include <gtest/gtest.h>

#include "app/options.h"
#include "app/program.h"

namespace weir::app {
namespace {

using Words = std::vector<std::string>;

class GatewayOptionsTest : public testing::Test {
 protected:
  Invocation invoke(Words words) {
    words.insert(words.begin(), "gateway");
    return program_.parse(words, inputs_);
  }
  Result<BrokerOptions> read(Words words) {
    const Invocation invocation = invoke(std::move(words));
    if (invocation.kind != Invocation::Kind::broker)
      return fail(ErrorCode::invalid_argument, invocation.text);
    return broker_options(*invocation.settings);
  }
  BrokerOptions options(Words words = {}) { return read(std::move(words)).value(); }
  GatewayOptions gateway(Words words = {}) { return options(std::move(words)).gateway.value(); }
  void expect_error(Words words, std::string_view part) {
    const Result<BrokerOptions> result = read(std::move(words));
    ASSERT_FALSE(result) << part;
    EXPECT_TRUE(result.error().message.contains(part)) << result.error().message;
  }

  Program program_;
  /// A gateway needs no HOME, since it has no store.
  ProcessInputs inputs_{.environment = {{"COLUMNS", "100"}}, .directory = "/nonexistent"};
};

TEST_F(GatewayOptionsTest, the_defaults_are_those_of_the_old_gateway) {
  inputs_.environment["WEIR_PORT"] = "tcp://10.0.0.1:9092";
  const BrokerOptions all = options();
  EXPECT_EQ(all.listen.at(0).at, (rt::Endpoint{"", 9092}));
  EXPECT_EQ(all.admin, (rt::Endpoint{"", 9093}));
  EXPECT_EQ(all.gateway->nats.urls.reveal(), "nats://localhost:4222");
  EXPECT_EQ(all.gateway->replicas, 1);
  EXPECT_FALSE(all.gateway->in_memory);
  EXPECT_EQ(all.gateway->retention, 168h);
  EXPECT_EQ(all.gateway->retention_bytes, 256 << 20);
}

TEST_F(GatewayOptionsTest, takes_the_command_line_of_the_old_gateway) {
  const BrokerOptions all = options({"--pubsub-url", "bus:4222", "--pubsub-creds=a.creds", "--port",
                                     "19092", "--admin-port", "19093", "--host", "stream.svc",
                                     "--node-id", "1", "--replicas", "3", "--storage", "memory"});
  EXPECT_EQ(all.gateway->nats.urls.reveal(), "nats://bus:4222");
  EXPECT_EQ(all.gateway->nats.credentials, "a.creds");
  EXPECT_EQ(all.listen.at(0).at, (rt::Endpoint{"", 19092}));
  EXPECT_EQ(all.admin, (rt::Endpoint{"", 19093}));
  EXPECT_EQ(all.advertised(all.listen.at(0))->at, (rt::Endpoint{"stream.svc", 0}));
  EXPECT_EQ(all.gateway->replicas, 3);
  EXPECT_TRUE(all.gateway->in_memory);
  EXPECT_FALSE(options({"--admin-port", "0"}).admin);
  EXPECT_FALSE(gateway({"--pubsub-creds", ""}).nats.credentials);
  EXPECT_EQ(options({"--host", "fd00::1"}).advertise.at(0).at.host, "fd00::1");
  expect_error({"--host", "a:1"}, "write --advertise HOST:PORT");
  expect_error({"--port", "1", "--listen", ":2"}, "--port and --listen set the same thing");
}

TEST_F(GatewayOptionsTest, replicas_with_one_name_or_node_id_do_not_displace_each_other) {
  EXPECT_EQ(options({"--host", "stream.svc"}).identity, Identity::shared);
  EXPECT_EQ(options({"--node-id", "1"}).identity, Identity::shared);
  EXPECT_EQ(options({"--host", "pod-1", "--identity", "own"}).identity, Identity::own);
  EXPECT_EQ(options({"--host", "0.0.0.0"}).identity, Identity::own);
  EXPECT_EQ(options().identity, Identity::own);
  EXPECT_FALSE(options().node_id);
}

TEST_F(GatewayOptionsTest, retention_is_written_as_in_go_or_as_in_weir) {
  const std::pair<const char*, Duration> good[] = {
      {"168h0m0s", 168h},  {"7d", 168h}, {"1.5h", 90min}, {"+.5s", 500ms}, {"1.h30m", 90min},
      {"200000µs", 200ms}, {"0", 168h},  {"0s", 168h},    {"-0", 168h},    {"-0s", 168h}};
  for (const auto& [text, age] : good)
    EXPECT_EQ(gateway({"--retention", text}).retention, age) << text;
  for (const char* text : {"-1", "-1s", "-1ns", "-1.5h", "forever"})
    EXPECT_FALSE(gateway({"--retention", text}).retention) << text;
  for (const char* text : {"", "7", "-", "h", ".s", "1..5h", "1h-5m", "--1", "7 days", "99999999h"})
    expect_error({"--retention", text}, "is not a duration");
  expect_error({"--retention", "99ms"}, "100ms");
}

TEST_F(GatewayOptionsTest, a_size_of_zero_is_the_default_and_a_negative_one_no_limit) {
  EXPECT_EQ(gateway({"--retention-bytes", "1000"}).retention_bytes, 1000);
  EXPECT_EQ(gateway({"--retention-bytes", "0"}).retention_bytes, 256 << 20);
  EXPECT_FALSE(gateway({"--retention-bytes", "-1"}).retention_bytes);
  for (const char* text : {"", "much", "9223372036854775808"})
    expect_error({"--retention-bytes", text}, "is not a size");
}

TEST_F(GatewayOptionsTest, the_old_variables_count_after_options_and_our_own_variables) {
  inputs_.environment["CLOUD_KAFKA_RETENTION"] = "1h";
  inputs_.environment["CLOUD_KAFKA_RETENTION_BYTES"] = "-1";
  EXPECT_EQ(gateway().retention, 1h);
  EXPECT_FALSE(gateway().retention_bytes);
  EXPECT_EQ(gateway({"--retention", "3h"}).retention, 3h);
  inputs_.environment["WEIR_RETENTION"] = "2h";
  EXPECT_EQ(gateway().retention, 2h);
  inputs_.environment["CLOUD_KAFKA_RETENTION_BYTES"] = "x";
  expect_error({}, "CLOUD_KAFKA_RETENTION_BYTES: 'x'");
}

TEST_F(GatewayOptionsTest, kafkas_defaults_of_topics_follow_the_options) {
  std::string all;
  for (const KafkaOption& option : options({"--retention", "-1", "--replicas", "3"}).kafka)
    all += option.name + "=" + option.value + " ";
  EXPECT_EQ(all, "log.retention.ms=-1 log.retention.bytes=268435456 default.replication.factor=3 ");
  expect_error({"--set", "log.retention.hours=1"}, "log.retention.hours from --retention;");
  expect_error({"--set", "default.replication.factor=3"}, "from --replicas;");
}

TEST_F(GatewayOptionsTest, options_of_a_store_are_refused_with_the_reason) {
  expect_error({"--store", "s3://b"}, "--store is for `weir broker`; a gateway keeps everything");
  expect_error({"--peer=off"}, "through NATS");
  expect_error({"--inline-bytes", "0"}, "as soon as they arrive");
  expect_error({"--nats-key", "k"}, "give --nats-cert");
  EXPECT_FALSE(invoke({"--help"}).text.contains("--segment-bytes"));
}

TEST_F(GatewayOptionsTest, the_printed_options_hold_no_secret) {
  inputs_.environment["PASSWORD"] = "hush";
  for (const char* url :
       {"nats://u:hush@a", "hush@a", " TLS://hush@a", "u:${PASSWORD}@a",
        "nats://u:hush@b,nats://u:hush@a", "b,tls://hush@a", "nats://u:/,hush@a"}) {
    const std::string text = invoke({"--pubsub-url", url, "--print-config"}).text;
    EXPECT_TRUE(text.contains("********@a  # --pubsub-url\n")) << text;
    EXPECT_FALSE(text.contains("hush")) << text;
  }
}

}  // namespace
}  // namespace weir::app
