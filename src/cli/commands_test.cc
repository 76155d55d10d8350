// The commands against a small broker, with a console that remembers.
#include <gtest/gtest.h>

#include "cli/feature_commands.h"
#include "cli/option_check.h"
#include "cli/testing/commands_fixture.h"

namespace weir::cli {
namespace {

using testing::CommandsTest;

TEST_F(CommandsTest, topics_are_created_listed_described_altered_and_deleted) {
  EXPECT_EQ(run({"topic", "create", "a", "b", "--partitions", "3", "--config", "x=1"}), 0);
  EXPECT_EQ(console_.output, "created a\ncreated b\n");
  EXPECT_EQ(run({"topic", "create", "a"}), 1);
  expect_error("weir topic create: a: TOPIC_ALREADY_EXISTS");
  expect_error("--if-not-exists");
  EXPECT_EQ(run({"topic", "create", "a", "--if-not-exists"}), 0);
  EXPECT_EQ(run({"topic", "list"}), 0);
  EXPECT_EQ(console_.output,
            "TOPIC  PARTITIONS  RECORDS  BYTES\n"
            "a      3           0        -\n"
            "b      3           0        -\n");
  expect_error("bytes are not known: DescribeLogDirs");
  EXPECT_EQ(
      run({"topic", "alter", "a", "--partitions", "5", "--config", "y=2", "--delete-config", "x"}),
      0);
  EXPECT_EQ(run({"topic", "describe", "a"}), 0);
  EXPECT_NE(console_.output.find("  y: 2\n"), std::string::npos) << console_.output;
  EXPECT_NE(
      console_.output.find("\n  4          1       0      1         0      0    0        -\n"),
      std::string::npos)
      << console_.output;
  EXPECT_EQ(console_.output.find("x: 1"), std::string::npos);
  EXPECT_EQ(run({"topic", "delete", "a", "none"}), 1);
  EXPECT_EQ(console_.output, "deleted a\n");
  expect_error("none: UNKNOWN_TOPIC_OR_PARTITION");
  EXPECT_EQ(run({"topic", "delete", "none", "--if-exists"}), 0);
  EXPECT_EQ(run({"topic", "describe", "a"}), 1);
  expect_error("there is no topic a; `weir topic list`");
}

TEST_F(CommandsTest, json_output_is_one_value_per_line) {
  EXPECT_EQ(run({"topic", "create", "a", "--output", "json"}), 0);
  EXPECT_EQ(console_.output, "{\"topic\":\"a\",\"done\":true}\n");
  EXPECT_EQ(run({"topic", "list", "--output=json"}), 0);
  EXPECT_NE(console_.output.find("\"topic\":\"a\",\"id\":\"01"), std::string::npos);
  EXPECT_EQ(run({"topic", "describe", "a", "--output", "json"}), 0);
  EXPECT_NE(console_.output.find("\"configs\":{\"cleanup.policy\":\"delete\"}"), std::string::npos);
}

TEST_F(CommandsTest, nothing_to_alter_is_a_usage_error) {
  EXPECT_EQ(run({"topic", "alter", "a"}), 2);
  expect_error("nothing to alter");
  EXPECT_EQ(run({"topic", "alter", "a", "retention.ms=5"}), 2);
  expect_error("'retention.ms=5' is no topic; write --config retention.ms=5");
  EXPECT_EQ(run({"topic", "create", "a", "--config", "novalue"}), 2);
  expect_error("--config: 'novalue' is not of the form key=value");
}

TEST_F(CommandsTest, configs_are_described_and_altered) {
  broker_.add_topic("a", 1);
  EXPECT_EQ(run({"config", "describe", "topic/a"}), 0);
  EXPECT_EQ(console_.output, "");
  expect_error("--all shows the defaults");
  EXPECT_EQ(run({"config", "alter", "topic/a", "--config", "retention.ms=5"}), 0);
  EXPECT_EQ(run({"config", "describe", "topic/a"}), 0);
  EXPECT_EQ(console_.output, "NAME          VALUE  SOURCE\nretention.ms  5      topic\n");
  EXPECT_EQ(run({"config", "describe", "topic/a", "--all", "--output", "json"}), 0);
  EXPECT_NE(console_.output.find("\"name\":\"cleanup.policy\""), std::string::npos);
  EXPECT_EQ(run({"config", "describe", "a"}), 2);
  expect_error("neither topic/NAME");
}

TEST_F(CommandsTest, lines_become_records_and_come_back) {
  broker_.add_topic("t", 1);
  console_.input = "k1:one\nk2:two:2\nno key\n";
  EXPECT_EQ(run({"produce", "t", "--key-separator", ":", "--header", "h=x", "--codec", "lz4"}), 0);
  EXPECT_EQ(console_.output, "");
  EXPECT_EQ(run({"consume", "t"}), 0);
  EXPECT_EQ(console_.output, "one\ntwo:2\nno key\n");
  EXPECT_EQ(run({"consume", "t", "--print", "offset,key,headers"}), 0);
  EXPECT_EQ(console_.output, "0\tk1\th=x\tone\n1\tk2\th=x\ttwo:2\n2\t\th=x\tno key\n");
  EXPECT_EQ(run({"consume", "t", "--from", "1", "--to", "2"}), 0);
  EXPECT_EQ(console_.output, "two:2\n");
  EXPECT_EQ(run({"consume", "t", "--from=-1"}), 0);
  EXPECT_EQ(console_.output, "no key\n");
  EXPECT_EQ(run({"consume", "t", "--count", "2"}), 0);
  EXPECT_EQ(console_.output, "one\ntwo:2\n");
  EXPECT_EQ(run({"consume", "t", "--from", "end"}), 0);
  EXPECT_EQ(console_.output, "");
}

TEST_F(CommandsTest, produce_reports_what_was_delivered) {
  broker_.add_topic("t", 2);
  console_.input = "a\nb\nc";
  EXPECT_EQ(run({"produce", "t", "--partition", "1", "--output", "json"}), 0);
  EXPECT_EQ(console_.output, "{\"delivered\":3,\"failed\":0}\n");
  EXPECT_EQ(broker_.topics["t"].partitions[1].end, 3);
  console_.input = "x\n";
  broker_.refuse_produce = {10};
  EXPECT_EQ(run({"produce", "t"}), 1);
  expect_error("delivered 0 records\n");
  expect_error("MESSAGE_TOO_LARGE");
  console_.input = "x\n";
  EXPECT_EQ(run({"produce", "absent"}), 1);
  expect_error("there is no topic absent; `weir topic create` makes one");
  console_.input = "x\n";
  EXPECT_EQ(run({"produce", "t", "--partition", "9"}), 1);
  expect_error("no partition 9, only 0 to 1; `weir topic describe`");
}

TEST_F(CommandsTest, consume_refuses_what_contradicts) {
  broker_.add_topic("t", 1);
  EXPECT_EQ(run({"consume", "t", "--follow", "--to", "end"}), 2);
  EXPECT_EQ(run({"consume", "t", "--from", "soon"}), 2);
  expect_error("--from: 'soon' is no place");
  EXPECT_EQ(run({"consume", "t", "--print", "colour"}), 2);
  EXPECT_EQ(run({"consume", "t", "--partition", "4"}), 1);
  expect_error("there is no t partition 4");
}

TEST_F(CommandsTest, names_and_separators_may_not_be_empty) {
  int found = 0;
  for (const Command& command : cluster_commands())
    for (const OptionSpec& option : command.spec.options) {
      if (option.name != "key-separator" && option.name != "group") continue;
      ++found;
      Result<void> checked = check_value(option, "");
      ASSERT_FALSE(checked) << option.name;
      EXPECT_NE(checked.error().message.find("leave the option out"), std::string::npos);
      EXPECT_TRUE(check_value(option, ":"));
    }
  EXPECT_GE(found, 2);
}

TEST_F(CommandsTest, what_is_named_twice_is_said_once) {
  broker_.add_topic("t", 1);
  EXPECT_EQ(run({"topic", "create", "t", "t"}), 1);
  const std::size_t first = console_.errors.find("TOPIC_ALREADY_EXISTS");
  ASSERT_NE(first, std::string::npos) << console_.errors;
  EXPECT_EQ(console_.errors.find("TOPIC_ALREADY_EXISTS", first + 1), std::string::npos);
}

TEST_F(CommandsTest, a_reader_that_goes_away_ends_consume_quietly) {
  broker_.add_topic("t", 1);
  console_.input = "aaaa\nbbbb\ncccc\n";
  EXPECT_EQ(run({"produce", "t"}), 0);
  console_.output_max = 6;
  EXPECT_EQ(run({"consume", "t", "--follow"}), 0);
  EXPECT_EQ(console_.output, "aaaa\n");
  EXPECT_EQ(console_.errors, "");
}

TEST_F(CommandsTest, a_follower_ends_when_the_cluster_is_shut) {
  broker_.add_topic("t", 1);
  client_.spawn([](client::Cluster& cluster) -> rt::Task<void> {
    co_await rt::sleep_for(cluster.loop(), 20s);
    cluster.shut();
  }(cluster_));
  EXPECT_EQ(run({"consume", "t", "--follow"}), 0);
  EXPECT_EQ(console_.errors, "");
}

TEST_F(CommandsTest, nobody_there_is_a_failure_with_advice) {
  broker_node_.vanish();
  EXPECT_EQ(run({"topic", "list", "--timeout", "2s"}), 1);
  expect_error("--bootstrap names another");
}

TEST(NextStep, depends_on_whether_a_broker_has_answered) {
  const Error storage{ErrorCode::unavailable, "KAFKA_STORAGE_ERROR"};
  EXPECT_NE(next_step(storage, false, {}).find("--bootstrap names another"), std::string::npos);
  EXPECT_EQ(next_step(storage, true, {}).find("--bootstrap"), std::string::npos);
  const Error corrupt{ErrorCode::corrupt, "what answers at a:9093 does not speak Kafka"};
  EXPECT_NE(next_step(corrupt, false, {}).find("admin HTTP"), std::string::npos);
  EXPECT_NE(next_step(corrupt, true, {}).find("weir verify"), std::string::npos);
  const Error none{ErrorCode::not_found, "there is no group g"};
  EXPECT_EQ(next_step(none, true, {.not_found = "look elsewhere"}), "look elsewhere");
}

TEST_F(CommandsTest, what_the_cluster_refuses_is_no_mistake_of_the_command_line) {
  broker_.add_topic("t", 1);
  console_.input = "x\n";
  broker_.refuse_produce = {87};
  EXPECT_EQ(run({"produce", "t"}), 1);
  expect_error("INVALID_RECORD");
  EXPECT_EQ(run({"produce", "t", "--linger", "forever"}), 2);
}

TEST_F(CommandsTest, a_carriage_return_is_part_of_the_value) {
  broker_.add_topic("t", 1);
  console_.input = "a\r\nb\r";
  EXPECT_EQ(run({"produce", "t"}), 0);
  EXPECT_EQ(run({"consume", "t"}), 0);
  EXPECT_EQ(console_.output, "a\r\nb\r\n");
}

TEST_F(CommandsTest, produce_waits_out_an_outage_or_says_what_the_broker_said) {
  broker_.add_topic("t", 1);
  console_.input = "a\n";
  broker_.refuse_produce = {19, 7, 6, 56, 19};
  EXPECT_EQ(run({"produce", "t"}), 0);
  EXPECT_EQ(broker_.topics["t"].partitions[0].end, 1);
  console_.input = "b\n";
  broker_.refuse_produce.assign(1000, 19);
  // The last attempts get no answer at all.
  client_.spawn([](rt::Loop& loop, client::TestBroker& broker) -> rt::Task<void> {
    co_await rt::sleep_for(loop, 5s);
    broker.swallow_metadata = 1000;
  }(client_.loop(), broker_));
  EXPECT_EQ(run({"produce", "t"}), 1);
  expect_error("NOT_ENOUGH_REPLICAS: the test says no");
}

TEST_F(CommandsTest, no_batch_overtakes_the_first_and_a_refusal_names_the_line_to_go_on_at) {
  broker_.add_topic("t", 1);
  // Room for one record in a batch.
  broker_.topics["t"].configs["max.message.bytes"] = "200";
  console_.input = "a\nb\nc\nd\n";
  broker_.refuse_produce = {87};
  EXPECT_EQ(run({"produce", "t", "--from-line", "2", "--output", "json"}), 1);
  EXPECT_EQ(console_.output, "{\"delivered\":0,\"failed\":3,\"next_line\":2}\n");
  EXPECT_EQ(broker_.produces, 1u);
}

TEST(WhatHoldsBack, names_old_and_silent_brokers_alone) {
  const std::string text = what_holds_back({{{NodeId(1), {"a", 1}, {}}, 2},
                                            {{NodeId(2), {"b", 1}, {}}, 1},
                                            {{NodeId(3), {"c", 1}, {}}, std::nullopt}},
                                           2);
  EXPECT_FALSE(text.contains("broker 1")) << text;
  EXPECT_TRUE(text.contains("broker 2 at b:1 knows levels up to 1\n")) << text;
  EXPECT_TRUE(text.contains("broker 3 at c:1 does not answer\n")) << text;
}

}  // namespace
}  // namespace weir::cli
