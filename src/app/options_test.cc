#include "app/options.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "app/broker_command.h"
#include "app/load_settings.h"
#include "app/program.h"

namespace weir::app {
namespace {

/// A directory of its own for each test, as the working directory of the program.
class OptionsTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string pattern = testing::TempDir() + "/weir_options_XXXXXX";
    ASSERT_NE(mkdtemp(pattern.data()), nullptr);
    inputs_.directory = pattern;
    inputs_.environment["HOME"] = "/home/anna";
  }
  void TearDown() override { std::filesystem::remove_all(inputs_.directory); }

  void write_file(const std::string& name, const std::string& text) {
    std::ofstream(inputs_.directory + "/" + name) << text;
  }
  Result<cli::Settings> settings(std::vector<std::string> words = {}) {
    Result<cli::Arguments> arguments = cli::parse_arguments(broker_command(), words);
    if (!arguments) return std::unexpected(arguments.error());
    return load_settings(broker_command(), *arguments, inputs_);
  }
  Result<BrokerOptions> options(std::vector<std::string> words = {}) {
    Result<cli::Settings> loaded = settings(std::move(words));
    if (!loaded) return std::unexpected(loaded.error());
    return broker_options(*loaded);
  }
  std::string error(std::vector<std::string> words = {}) {
    Result<BrokerOptions> result = options(std::move(words));
    return result ? "no error" : result.error().message;
  }
  ProcessInputs inputs_;
};

TEST_F(OptionsTest, the_peer_address_is_no_listener_for_clients) {
  const BrokerOptions broker = options({"--peer", ":9094", "--advertise", "peer=inner:1", "--set",
                                        "advertised.listeners=PLAINTEXT://outer:2"})
                                   .value();
  EXPECT_EQ(broker.peer.at->port, 9094);
  EXPECT_EQ(broker.peer.advertised, (rt::Endpoint{"inner", 1}));
  EXPECT_EQ(broker.advertised(broker.listen.at(0))->at, (rt::Endpoint{"outer", 2}));
  EXPECT_TRUE(options({"--peer", "off"}).value().peer.off);
}

TEST_F(OptionsTest, a_listener_for_clients_may_be_named_peer) {
  const BrokerOptions broker = options({"--listen", "peer=:1", "--advertise", "peer=outer:2",
                                        "--peer", ":3", "--advertise", "@peer=inner:4"})
                                   .value();
  EXPECT_EQ(broker.advertised(broker.listen.at(0))->at, (rt::Endpoint{"outer", 2}));
  EXPECT_EQ(broker.peer.advertised, (rt::Endpoint{"inner", 4}));
}

TEST_F(OptionsTest, a_wrong_peer_address_says_what_to_do) {
  EXPECT_TRUE(error({"--peer", "nowhere"}).starts_with("--peer"));
  EXPECT_TRUE(error({"--advertise", "peer=h:1"}).contains("give --peer HOST:PORT"));
  EXPECT_TRUE(error({"--peer", ":1", "--advertise", "peer=0.0.0.0:1"}).contains("is no address"));
  EXPECT_TRUE(error({"--peer", ":1", "--advertise", "peer=a:1", "--advertise", "peer=b:1"})
                  .contains("second"));
}

TEST_F(OptionsTest, zones_of_clients_come_from_a_list) {
  inputs_.environment["WEIR_ZONE_OF"] = "10.1.0.0/16=a,fd00::/8=b,EAST=c";
  const BrokerOptions broker = options({"--listen", "EAST=:1", "--zone", ""}).value();
  EXPECT_EQ(broker.zone, std::nullopt);
  EXPECT_EQ(broker.zone_service, std::nullopt);
  EXPECT_EQ(broker.zone_map.zone_of("other", {"10.1.2.3", 1}).name, "a");
  EXPECT_EQ(broker.zone_map.zone_of("other", {"fd12::1", 1}).name, "b");
  EXPECT_EQ(broker.zone_map.zone_of("EAST", {"10.1.2.3", 1}).name, "c");
}

TEST_F(OptionsTest, listeners_come_from_a_file_of_kafka_unless_weirs_option_names_them) {
  write_file(
      "server.properties",
      "\xef\xbb\xbflisteners=outer://:9094, \\\r\n  PLAINTEXT://h:9092,CONTROLLER://:9095\r\n"
      "controller.listener.names=CONTROLLER\n"
      "listener.security.protocol.map=OUTER:SSL,PLAINTEXT:PLAINTEXT\n"
      "advertised.listeners=OUTER://example.net:443,CONTROLLER://c:1\n");
  const BrokerOptions broker = options({"--config-file", "server.properties"}).value();
  ASSERT_EQ(broker.listen.size(), 2u);
  EXPECT_EQ(broker.listen[0].protocol, Protocol::ssl);
  EXPECT_EQ(broker.advertised(broker.listen[0])->at, (rt::Endpoint{"example.net", 443}));
  EXPECT_EQ(broker.listen[1].at, (rt::Endpoint{"h", 9092}));
  EXPECT_EQ(options({"--config-file", "server.properties", "--listen", ":1"}).value().listen.size(),
            1u);
}

TEST_F(OptionsTest, keys_and_passwords_are_masked_whatever_they_hold) {
  for (const char* secret : {"ssl.keystore.key=k", "listener.name.a.ssl.key.password=x://k"})
    EXPECT_TRUE(cli::mask_secrets(secret).ends_with("=********")) << secret;
}

TEST_F(OptionsTest, defaults_serve_one_machine) {
  BrokerOptions broker = options().value();
  EXPECT_EQ(broker.store_url, "file:///home/anna/.local/share/weir-data");
  EXPECT_FALSE(broker.log_url);
  ASSERT_EQ(broker.listen.size(), 1u);
  EXPECT_EQ(broker.listen[0].name, "PLAINTEXT");
  EXPECT_EQ(broker.listen[0].at, (rt::Endpoint{"localhost", 9092}));
  EXPECT_EQ(broker.admin, (rt::Endpoint{"localhost", 9093}));
  EXPECT_EQ(broker.segment_bytes_target, 8u << 20);
  EXPECT_EQ(broker.log_grace, Duration(1h));
  EXPECT_EQ(broker.identity, Identity::own);
  EXPECT_EQ(broker.log_level, LogLevel::info);
  EXPECT_FALSE(broker.node_id || broker.lanes || broker.memory_bytes || broker.inline_bytes_max);
}

TEST_F(OptionsTest, the_default_store_follows_the_data_directory) {
  inputs_.environment["XDG_DATA_HOME"] = "/data/50%";
  EXPECT_EQ(options()->store_url, "file:///data/50%25/weir-data");
  inputs_.environment.clear();
  EXPECT_NE(error().find("--store URL"), std::string::npos);
}

TEST_F(OptionsTest, every_option_is_understood) {
  inputs_.environment["BUCKET"] = "b";
  BrokerOptions broker = options({"--store",
                                  "s3://${BUCKET}/x",
                                  "--log",
                                  "memory://l",
                                  "--listen",
                                  "INT=plaintext://*:0",
                                  "--listen",
                                  "EXT=[::1]:9095",
                                  "--advertise",
                                  "EXT=broker.example.net:19095",
                                  "--admin",
                                  "off",
                                  "--cluster-id",
                                  "c",
                                  "--node-id",
                                  "7",
                                  "--zone",
                                  "z1",
                                  "--identity",
                                  "shared",
                                  "--lanes",
                                  "3",
                                  "--memory",
                                  "256MiB",
                                  "--flush-interval-min",
                                  "0",
                                  "--flush-interval-max",
                                  "250ms",
                                  "--segment-bytes",
                                  "4MiB",
                                  "--inline-bytes",
                                  "0",
                                  "--request-budget",
                                  "50",
                                  "--log-grace",
                                  "none",
                                  "--drain-timeout",
                                  "5s",
                                  "--set",
                                  "message.max.bytes=1000",
                                  "--log-level",
                                  "warn"})
                             .value();
  EXPECT_EQ(broker.store_url, "s3://b/x");
  EXPECT_EQ(broker.log_url, "memory://l");
  EXPECT_EQ(broker.listen[0].at, (rt::Endpoint{"*", 0}));
  EXPECT_EQ(broker.advertised(broker.listen[0]), nullptr);
  EXPECT_EQ(broker.advertised(broker.listen[1])->at.port, 19095);
  EXPECT_FALSE(broker.admin);
  EXPECT_EQ(broker.node_id, NodeId(7));
  EXPECT_EQ(broker.zone, "z1");
  EXPECT_EQ(broker.identity, Identity::shared);
  EXPECT_EQ(broker.lanes, 3u);
  EXPECT_EQ(broker.memory_bytes, 256u << 20);
  EXPECT_EQ(broker.flush_interval_min, Duration(0));
  EXPECT_EQ(broker.flush_interval_max, Duration(250ms));
  EXPECT_EQ(broker.inline_bytes_max, 0u);
  EXPECT_EQ(broker.request_budget, 50u);
  EXPECT_FALSE(broker.log_grace);
  EXPECT_EQ(broker.drain_timeout, Duration(5s));
  ASSERT_EQ(broker.kafka.size(), 1u);
  EXPECT_EQ(broker.kafka[0].name, "message.max.bytes");
  EXPECT_EQ(broker.log_level, LogLevel::warn);
}

TEST_F(OptionsTest, flags_beat_the_environment_beats_dotenv_beats_the_file) {
  write_file("weir.properties",
             "# a comment\nzone = file\nnode-id=1\nlanes=1\nmemory=64MiB\n"
             "num.partitions=3\nlisten=A=:1,B=:2\n");
  write_file(".env", "export WEIR_NODE_ID=2\nWEIR_LANES='2'\nWEIR_MEMORY=128MiB\nstrange line\n");
  inputs_.environment["WEIR_LANES"] = "3";
  inputs_.environment["WEIR_MEMORY"] = "256MiB";
  inputs_.environment["WEIR_CONFIG_FILE"] = "weir.properties";
  BrokerOptions broker = options({"--memory", "512MiB", "--set", "num.partitions=9"}).value();
  EXPECT_EQ(broker.zone, "file");
  EXPECT_EQ(broker.node_id, NodeId(2));
  EXPECT_EQ(broker.lanes, 3u);
  EXPECT_EQ(broker.memory_bytes, 512u << 20);
  EXPECT_EQ(broker.listen.size(), 2u);
  ASSERT_EQ(broker.kafka.size(), 2u);
  EXPECT_EQ(broker.kafka[0].source, "weir.properties line 6");
  EXPECT_EQ(broker.kafka[1].value, "9");
}

TEST_F(OptionsTest, print_config_shows_values_and_sources) {
  write_file("c", "zone=z\nssl.key.password=a;b,c\n");
  std::string text = cli::describe_settings(settings({"--config-file", "c"}).value());
  for (const char* part :
       {"zone = z  # c line 1\n", "set = ssl.key.password=********  # c line 2\n",
        "listen = localhost:9092  # default\n", "lanes = (one per core)\n",
        "store = file:///home/anna/.local/share/weir-data  # default\n"})
    EXPECT_NE(text.find(part), std::string::npos) << text;
}

TEST_F(OptionsTest, errors_say_what_where_and_what_to_do) {
  write_file("bad", "zone=z\nstroe=x\n");
  write_file("worse", "zone\n");
  struct Case {
    std::vector<std::string> words;
    std::vector<const char*> parts;
  };
  const Case cases[] = {
      {{"--stroe", "x"}, {"did you mean --store?"}},
      {{"--config-file", "none"}, {"--config-file", "cannot read", "No such file"}},
      {{"--config-file", "bad"}, {"bad line 2", "'stroe'", "--help"}},
      {{"--config-file", "worse"}, {"worse line 1", "name=value"}},
      {{"--cluster-id", ""}, {"--cluster-id", "is empty; leave it out"}},
      {{"--cluster-id", "a b/.."}, {"--cluster-id", "letters, digits"}},
      {{"--zone", std::string(256, 'z')}, {"--zone", "longer than 255 bytes"}},
      {{"--zone", "auto", "--zone-metadata", "host"}, {"--zone-metadata", "http://HOST"}},
      {{"--zone-of", "10.1.0.0/16"}, {"--zone-of", "RANGE=ZONE"}},
      {{"--zone-of", "10.1.0.0/16="}, {"RANGE=ZONE"}},
      {{"--zone-of", "10.1.0.0/16=auto"}, {"name of a zone"}},
      {{"--zone-of", "10.1.0.0/16=a\x1b"}, {"control characters"}},
      {{"--zone-of", "10.1.0.0/16=a;10.2.0.0/16=b"}, {"several rules", "commas"}},
      {{"--zone-of", "10.1.0.0/33=a"}, {"from 0 to 32"}},
      {{"--zone-of", "a=10.1.0.0/16"}, {"neither a range", "--listen"}},
      {{"--zone-of", "::1=a", "--zone-of", "0::1/128=b"}, {"second zone"}},
      {{"--listen", "9092"}, {"--listen", "no port", "HOST:PORT"}},
      {{"--listen", "http://h:1"}, {"unknown protocol", "sasl_ssl"}},
      {{"--tls-cert", "c"}, {"is for no listener", "ssl://"}},
      {{"--listen", "ssl://h:1", "--tls-key", "k"}, {"--tls-cert"}},
      {{"--tls-client-ca", "c"}, {"there is none"}},
      {{"--set", "listeners=OUTER://:1"}, {"listener.security.protocol.map"}},
      {{"--set", "listeners=h:1"}, {"NAME://HOST:PORT"}},
      {{"--listen", ":1", "--listen", ":2"}, {"second listener named PLAINTEXT"}},
      {{"--listen", "a b=:1"}, {"listener name"}},
      {{"--advertise", "X=h:1"}, {"--advertise", "names no listener"}},
      {{"--advertise", "*:1"}, {"no address that a client"}},
      {{"--listen", "A=:1", "--listen", "B=:2", "--advertise", "h:1"}, {"which listener"}},
      {{"--admin", "on"}, {"--admin", "no port"}},
      {{"--set", "x"}, {"--set", "kafka.option=value"}},
      {{"--flush-interval-min", "2s", "--flush-interval-max", "1s"}, {"longer than"}},
      {{"--flush-interval-max", "forever"}, {"never flush"}},
      {{"--memory", "1MiB"}, {"at least 64MiB"}},
      {{"--zone", "a\x1b[2J"}, {"control characters"}},
      {{"--segment-bytes", "1KiB"}, {"64KiB to 1GiB"}},
      {{"--log-grace", "soon"}, {"--log-grace", "not a duration"}},
      {{"--drain-delay", "forever"}, {"--drain-delay", "never end"}},
      {{"--drain-timeout", "forever"}, {"never end"}},
      {{"--node-id", "0"}, {"less than 1"}},
      {{"topic"}, {"one word too many"}},
  };
  for (const Case& c : cases) {
    std::string message = error(c.words);
    for (const char* part : c.parts) EXPECT_NE(message.find(part), std::string::npos) << message;
  }
}

TEST_F(OptionsTest, a_path_names_a_directory_store) {
  EXPECT_EQ(options({"--store", "/srv/50%?"}).value().store_url, "file:///srv/50%25%3F");
  const std::string here = "file://" + std::filesystem::canonical(inputs_.directory).string();
  EXPECT_EQ(options({"--store", "./data"}).value().store_url, here + "/data");
  inputs_.environment["WEIR_LOG"] = "${HOME}/log";
  EXPECT_EQ(options().value().log_url, "file:///home/anna/log");
  EXPECT_NE(error({"--store", "bucket/prefix"}).find("./"), std::string::npos)
      << "a forgotten s3:// must not become a local directory";
}

TEST_F(OptionsTest, a_broken_dotenv_line_of_ours_is_an_error) {
  write_file(".env", "\nWEIR_ZONE z\n");
  EXPECT_NE(error().find(".env line 2"), std::string::npos);
}

TEST(ReadyLine, names_every_listener_and_admin) {
  EXPECT_EQ(ready_line({{Protocol::plaintext, {"127.0.0.1", 9092}}, {Protocol::ssl, {"::1", 1}}},
                       rt::Endpoint{"127.0.0.1", 9093}),
            "weir ready listen=plaintext://127.0.0.1:9092 listen=ssl://[::1]:1 "
            "admin=http://127.0.0.1:9093");
  EXPECT_EQ(ready_line({}, std::nullopt), "weir ready");
}

TEST_F(OptionsTest, a_mistake_in_the_file_says_once_where_help_is) {
  write_file("w.properties", "lisen=:9092\n");
  Invocation invocation = Program().parse({"broker", "--config-file", "w.properties"}, inputs_);
  EXPECT_EQ(invocation.status, cli::ExitStatus::usage);
  const std::string& text = invocation.text;
  EXPECT_NE(text.find("line 1: 'lisen'"), std::string::npos) << text;
  EXPECT_EQ(text.find("--help`"), text.rfind("--help`")) << text;
}

TEST_F(OptionsTest, a_mistake_in_dotenv_is_named) {
  write_file(".env", "WEIR_LISTN=:1\nPATH_OF_OTHERS=x\n");
  EXPECT_NE(Program().parse({"topic", "list"}, inputs_).warning.find("WEIR_LISTN in .env"),
            std::string::npos);
}

}  // namespace
}  // namespace weir::app
