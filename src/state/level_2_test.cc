// What feature level 2 changes about entries and spans, and how a cluster gets there
// (docs/formats/feature-levels.md).
#include <gtest/gtest.h>

#include <set>

#include "state/commands/advance_start.h"
#include "state/commands/alter_configs.h"
#include "state/commands/delete_topics.h"
#include "state/commands/deregister_broker.h"
#include "state/commands/raise_feature_level.h"
#include "state/commands/register_broker.h"
#include "state/testing/log_builder.h"
#include "state/testing/span_commands.h"

namespace weir::state {
namespace {

using testing::broker_id;
using testing::Cluster;
using testing::encoded;
using testing::filler;
using testing::in_segment;
using testing::kLevel;
using testing::plain_span;
using testing::rewrite_of;
using testing::through_snapshot;

/// A cluster at level 1 whose brokers, 2 and 3, know level 2.
class Level2 : public ::testing::Test {
 protected:
  Level2() {
    cluster_.add_broker(2, kLevel2);
    cluster_.add_broker(3, kLevel2);
    cluster_.propose(command::DeregisterBroker{}, 1);
  }
  State& state() { return cluster_.state(); }
  api::Refusal raise() { return cluster_.propose(kRaise, 2).refusal; }
  template <class Command>
  api::Refusal send(const Command& command) {
    return cluster_.propose(command, 2).items.at(0).refusal;
  }
  CommandGroup group(std::uint64_t broker, std::vector<EncodedCommand> commands,
                     std::uint32_t inline_bytes = 0) {
    return {broker_id(broker), state().last_counter(broker_id(broker))->next(), std::move(commands),
            inline_bytes};
  }
  SpanInfo span_at(std::int64_t offset) {
    SpanInfo found;
    state().visit_spans(span_.at, Offset(offset), [&](const SpanInfo& span) {
      found = span;
      return false;
    });
    return found;
  }
  EncodedCommand inline_span() {
    return encoded(command::AppendSpans{.columns = encode_spans({&span_, 1})});
  }
  /// Changes a setting of the topic, or of the cluster if the name is empty.
  void change_settings(const std::string& name) {
    command::AlterConfigs command;
    auto& resource = command.resources.emplace_back();
    resource.resource_type = name.empty() ? std::int8_t{4} : std::int8_t{2};
    resource.resource_name = name;
    resource.guard_version = -1;
    resource.changes.push_back({"key", "value"});
    ASSERT_EQ(send(command), api::Refusal::none);
  }
  std::vector<SegmentInfo> segments() {
    std::vector<SegmentInfo> all;
    for (std::optional<std::uint64_t> cursor = 0; cursor;)
      cursor =
          state().visit_segments(*cursor, 2, [&](const SegmentInfo& one) { all.push_back(one); });
    return all;
  }
  void restart() { state() = through_snapshot(state()).value(); }

  static constexpr command::RaiseFeatureLevel kRaise{.feature_level = 2};
  Cluster cluster_;
  const NewSpan span_ = plain_span(cluster_.add_topic("t", 1), 0, 1);
};

TEST_F(Level2, the_raise_waits_for_the_last_old_broker) {
  cluster_.add_broker(4, kLevel);
  EXPECT_EQ(raise(), api::Refusal::unsupported_level);
  EXPECT_EQ(state().level(), kLevel);
  cluster_.propose(command::DeregisterBroker{}, 4);
  EXPECT_EQ(raise(), api::Refusal::none);
  EXPECT_EQ(state().level(), kLevel2);
}

/// An old program stops at the level in the header; StoreFaultsTest checks its message.
TEST_F(Level2, an_old_program_is_refused_even_in_the_entry_of_the_raise) {
  command::RegisterBroker old{.folded_position = narrow<std::int64_t>(state().position()->value)};
  old.feature_level_min = old.feature_level_max = 1;
  old.session_timeout_ms = 9'000;
  const CommandGroup registration{broker_id(4), CommandCounter(1), {encode_command(old, kLevel)}};
  const Folded folded =
      cluster_.fold(cluster_.log().entry({group(2, {encoded(kRaise)}), registration}));
  EXPECT_EQ(folded.outcomes.at(1).refusal, api::Refusal::unsupported_level);
}

TEST_F(Level2, a_command_encoded_before_the_raise_folds_alike_after_it) {
  command::AppendSpans command = in_segment(state(), {span_});
  const EncodedCommand before = encode_command(command, kLevel);
  ++command.segment_counter;
  const EncodedCommand after = encode_command(command, kLevel);
  cluster_.propose_encoded(before, {}, 2);
  raise();
  cluster_.propose_encoded(after, {}, 2);
  SpanInfo expected = span_at(0);
  expected.base = Offset(1);
  ++expected.object.counter;
  EXPECT_EQ(span_at(1), expected);
}

TEST_F(Level2, a_segment_may_be_of_another_writer_from_the_entry_after_the_raise_on) {
  command::AppendSpans append = in_segment(state(), {span_});
  append.segment_writer = Uuid::from_bytes(broker_id(1).view());
  cluster_.fold(cluster_.log().entry({group(2, {encoded(kRaise), encoded(append)})}));
  EXPECT_EQ(span_at(0).object.writer, broker_id(2));
  send(append);
  EXPECT_EQ(span_at(1).object.writer, broker_id(1));
  command::ReplaceSpans replace = rewrite_of(state(), span_.at);
  replace.segment_writer = append.segment_writer;
  send(replace);
  EXPECT_EQ(span_at(0).object.writer, broker_id(1));
}

TEST_F(Level2, each_group_counts_from_its_own_inline_bytes_also_behind_a_repeated_one) {
  raise();
  const CommandGroup first = group(2, {inline_span()}, 70);
  cluster_.fold(cluster_.log().entry({first, first, group(3, {inline_span()}, 70)}, filler(210)));
  EXPECT_EQ(span_at(0).first_byte, 0u);
  EXPECT_EQ(span_at(1).first_byte, 140u);
}

TEST_F(Level2, no_group_reaches_into_the_inline_bytes_of_the_next) {
  raise();
  const Folded folded = cluster_.fold(cluster_.log().entry(
      {group(2, {inline_span()}, 69), group(3, {inline_span()}, 71)}, filler(140)));
  EXPECT_EQ(folded.outcomes.at(0).refusal, api::Refusal::malformed);
  EXPECT_EQ(span_at(0).first_byte, 69u);
}

TEST_F(Level2, a_rewrite_is_refused_once_the_settings_have_changed) {
  cluster_.append({span_}, 2);
  change_settings("t");
  change_settings("");
  auto rewrite = [&](std::int32_t topic, std::int32_t defaults) {
    command::ReplaceSpans command = rewrite_of(state(), span_.at);
    command.runs[0].guard_config_version = topic;
    command.runs[0].guard_defaults_version = defaults;
    return send(command);
  };
  EXPECT_EQ(rewrite(0, 0), api::Refusal::none) << "level 1 has no such guards";
  raise();
  EXPECT_EQ(rewrite(0, 1), api::Refusal::guard_mismatch);
  EXPECT_EQ(rewrite(1, 0), api::Refusal::guard_mismatch);
  EXPECT_EQ(rewrite(1, state().defaults_version()), api::Refusal::none);
}

TEST_F(Level2, retention_is_refused_once_the_defaults_have_changed) {
  cluster_.append({span_, span_}, 2);
  change_settings("");
  command::AdvanceStart command{
      .partitions = {{.topic_id = span_.at.topic, .start_offset = 1, .guard_defaults_version = 0}}};
  EXPECT_EQ(send(command), api::Refusal::none) << "level 1 has no such guard";
  raise();
  command.partitions[0].start_offset = 2;
  EXPECT_EQ(send(command), api::Refusal::guard_mismatch);
  command.partitions[0].guard_defaults_version = state().defaults_version();
  EXPECT_EQ(send(command), api::Refusal::none);
}

TEST_F(Level2, a_rewritten_span_keeps_the_date_that_it_was_given) {
  raise();
  cluster_.append({span_}, 2);
  command::ReplaceSpans command = rewrite_of(state(), span_.at);
  command.runs[0].spans[0].written_ms = 1'234;
  send(command);
  cluster_.append({span_}, 2);
  restart();
  EXPECT_EQ(span_at(0).written_ms, 1'234);
  EXPECT_EQ(span_at(1).written_ms, -1);
}

TEST_F(Level2, a_segment_says_that_records_in_it_have_ended_also_after_a_restart) {
  send(in_segment(state(), {span_, span_, span_}));
  EXPECT_FALSE(segments().at(0).holds_ended);
  send(command::AdvanceStart{.partitions = {{.topic_id = span_.at.topic, .start_offset = 1}}});
  EXPECT_TRUE(segments().at(0).holds_ended);
  raise();
  send(command::AdvanceStart{.partitions = {{.topic_id = span_.at.topic, .start_offset = 2}}});
  restart();
  EXPECT_TRUE(segments().at(0).holds_ended);
}

TEST_F(Level2, segments_are_visited_in_pieces) {
  for (int i = 0; i < 5; ++i) send(in_segment(state(), {span_}));
  std::set<std::uint64_t> numbers;
  for (const SegmentInfo& one : segments()) EXPECT_TRUE(numbers.insert(one.number).second);
  EXPECT_EQ(numbers.size(), 5u);
  EXPECT_TRUE(state().awaiting_deletion(0, 9).empty());
  send(command::DeleteTopics{.topic_ids = {span_.at.topic}});
  const std::vector<SegmentInfo> first = state().awaiting_deletion(0, 2);
  ASSERT_EQ(first.size(), 2u);
  EXPECT_EQ(state().awaiting_deletion(first.back().number + 1, 9).size(), 3u);
}

}  // namespace
}  // namespace weir::state
