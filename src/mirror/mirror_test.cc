#include "mirror/mirror.h"

#include <gmock/gmock.h>

#include "mirror/clusters_for_test.h"
#include "mirror/limits.h"

namespace weir::mirror {
namespace {

using client::KafkaError;
using record::MarkerType;
using testing::HasSubstr;

const client::TopicPartition kT{"t", PartitionIndex(0)};

struct Running final : MirrorObserver {
  void note(const std::string& sentence) override { notes += sentence + "\n"; }
  void report(const MirrorStatus& status) override { reported = status; }
  bool wants_stop() const override { return stop; }

  rt::sim::SimNode* node = nullptr;
  std::string notes;
  MirrorStatus reported;
  bool stop = false;
  std::optional<Result<MirrorStatus>> result;
};

class MirrorTest : public TwoClusters {
 protected:
  Running& start(MirrorOptions options = {}, bool back = false) {
    Process& process = back ? start_process("b", "a") : start_process();
    Running& running = runs_.emplace_back();
    running.node = &process.node;
    process.node.spawn(process.run(run_mirror({process.source, process.target}, std::move(options),
                                              running, process.node.random()),
                                   running.result));
    return running;
  }
  MirrorStatus catch_up(MirrorOptions options = {}, bool back = false) {
    options.until_caught_up = true;
    const Result<MirrorStatus> status = wait_for(start(std::move(options), back).result);
    EXPECT_TRUE(status) << status.error().message << "\n" << notes();
    return status.value_or(MirrorStatus{.failures = 999});
  }
  const std::string& notes() const { return runs_.back().notes; }
  TestPartition& journal() { return at(b_, 0, "_weir-mirror-main"); }
  /// Kills a mirror that has announced its next records, before it learns what became of them.
  void kill_with_a_plan(bool arrives) {
    const std::int64_t before = at(b_).end;
    Running& running = start();
    ASSERT_TRUE(world_.run_while([&] { return at(b_).end == before; }, 60s));
    running.node->kill();
    if (arrives) return;
    late_ = at(b_).batches.back();
    at(b_).batches.pop_back();
    at(b_).next_sequence.rbegin()->second -= narrow<std::int32_t>(at(b_).end - before);
    at(b_).end = before;
  }

  std::list<Running> runs_;
  SharedBytes late_;
};

TEST_F(MirrorTest, keeps_keys_values_headers_timestamps_and_codecs) {
  add_topic(a_, "u", 5);
  const std::vector<record::NewHeader> headers = {{"h", std::nullopt}, {"h", Bytes()}};
  for (std::uint8_t index = 0; index < 5; ++index) {
    record::BatchBuilder builder({.codec = *codec::codec_of_attribute(index)});
    builder.append({WallMillis(9), std::nullopt, Bytes(), headers});
    builder.append({WallMillis(-1), Bytes(), std::nullopt, {}});
    builder.append({WallMillis(5), as_bytes("k"), as_bytes("v"), {}});
    std::int64_t offset = 0;
    ASSERT_EQ(at(a_, index, "u").append(*std::move(builder).finish(), offset), 0);
  }
  EXPECT_EQ(catch_up().records, 15u);
  for (std::size_t index = 0; index < 5; ++index) {
    const auto ours = record::BatchView::front_of(at(a_, index, "u").batches.at(0).view());
    const auto theirs = record::BatchView::front_of(at(b_, index, "u").batches.at(0).view());
    EXPECT_EQ(theirs->codec(), ours->codec());
    EXPECT_EQ(theirs->base_timestamp(), WallMillis(9));
    EXPECT_EQ(to_hex(theirs->records()), to_hex(ours->records()));
  }
}

TEST_F(MirrorTest, the_time_at_which_the_source_appended_becomes_the_timestamp) {
  a_.topics["t"].configs = {{"message.timestamp.type", "LogAppendTime"}, {"retention.ms", "5"}};
  write(at(a_), {"a"},
        {.timestamp_type = record::TimestampType::log_append_time,
         .log_append_time = WallMillis(77)});
  EXPECT_EQ(catch_up().records, 1u);
  visit(at(b_), [](const record::RecordView& each) { EXPECT_EQ(each.timestamp, WallMillis(77)); });
  EXPECT_THAT(b_.topics["t"].configs, testing::ElementsAre(testing::Pair("retention.ms", "5")));
  EXPECT_THAT(notes(), HasSubstr("LogAppendTime is not copied"));
}

TEST_F(MirrorTest, copies_committed_records_and_translates_each_offset_over_the_gaps) {
  write(at(a_), {"", "a", "", "b", ""});
  transact(at(a_), {"x", "y"}, MarkerType::abort);
  transact(at(a_), {"c", "d"}, MarkerType::commit);
  catch_up();
  EXPECT_EQ(values(at(b_)), (Values{"a", "b", "c", "d"}));
  const std::vector<std::int64_t> expected = {0, 0, 1, 1, 2, 2, 2, 2, 2, 3, 4, 4};
  for (std::size_t i = 0; i < expected.size(); ++i)
    a_.groups.all[std::to_string(i)].offsets[kT] = narrow<std::int64_t>(i);
  EXPECT_EQ(catch_up().groups, expected.size());
  for (std::size_t i = 0; i < expected.size(); ++i)
    EXPECT_EQ(b_.groups.all[std::to_string(i)].offsets.at(kT), expected[i]) << i;
}

TEST_F(MirrorTest, waits_for_an_open_transaction_even_if_the_source_serves_it) {
  write(at(a_), {"a"});
  at(a_).open_from = 1;
  write(at(a_), {"x"}, {.producer_id = ProducerId(9), .transactional = true});
  write(at(a_), {"b"});
  Running& running = start({.until_caught_up = true});
  world_.run_for(20s);
  EXPECT_FALSE(running.result);
  EXPECT_EQ(running.reported.lag, 2u);
  EXPECT_THAT(notes(), HasSubstr("open transaction"));
  at(a_).aborted.push_back({9, 1});
  at(a_).open_from.reset();
  EXPECT_TRUE(wait_for(running.result));
  EXPECT_EQ(values(at(b_)), (Values{"a", "b"}));
}

TEST_F(MirrorTest, follows_new_topics_partitions_and_configs) {
  a_.topics["t"].configs = {{"retention.ms", "5"}, {"segment.ms", "6"}};
  Running& running = start({.topics = {.excluded = {"no*"}}});
  world_.run_for(2s);
  a_.topics["t"].partitions.resize(2);
  a_.topics["t"].configs = {{"retention.ms", "7"}};
  add_topic(a_, "u", 1);
  add_topic(a_, "not-this", 1);
  write(at(a_, 1), {"a"});
  write(at(a_, 0, "u"), {"b"});
  world_.run_for(10s);
  EXPECT_EQ(values(at(b_, 1)), Values{"a"});
  EXPECT_EQ(values(at(b_, 0, "u")), Values{"b"});
  EXPECT_EQ(b_.topics["t"].configs, a_.topics["t"].configs);
  EXPECT_FALSE(b_.topics.contains("not-this"));
  running.stop = true;
  EXPECT_TRUE(wait_for(running.result));
}

TEST_F(MirrorTest, loses_and_doubles_nothing_under_kills_lost_answers_and_rivals) {
  rt::SeededRandom random(1);
  add_topic(a_, "t", 3);
  a_.topics["t"].configs["max.message.bytes"] = "200";
  std::array<Values, 3> expected;
  for (int life = 0; life < 150; ++life) {
    Running& running = start();
    for (std::uint64_t step = random.below(6); step > 0; --step) {
      const std::size_t index = random.below(3);
      Values batch(1 + random.below(30));
      for (std::string& value : batch)
        if (random.below(4) != 0)
          value = expected[index].emplace_back(std::to_string(expected[index].size()));
      write(at(a_, index), batch);
      if (random.below(8) == 0) b_.swallow_produce = 1;
      if (random.below(8) == 0)
        b_.refuse_produce.push_back(wire::code(KafkaError::not_leader_or_follower));
      const std::size_t produces = b_.produces + random.below(5);
      (void)world_.run_while([&] { return b_.produces < produces; }, 700ms);
      world_.run_for(narrow<std::int64_t>(random.below(300)) * 1us);
    }
    if (random.below(4) != 0) running.node->kill();
  }
  world_.run_for(60s);
  EXPECT_EQ(catch_up().failures, 0u) << notes();
  for (std::size_t index = 0; index < 3; ++index) EXPECT_EQ(values(at(b_, index)), expected[index]);
}

TEST_F(MirrorTest, goes_on_exactly_though_the_source_was_compacted_after_a_kill) {
  catch_up();
  write(at(a_), {"a", "b", "c"});
  kill_with_a_plan(true);
  at(a_) = {};
  write(at(a_), {"", "", "c", "d"});
  catch_up();
  EXPECT_EQ(values(at(b_)), (Values{"a", "b", "c", "d"}));
}

TEST_F(MirrorTest, a_batch_of_a_killed_mirror_that_arrives_late_is_not_doubled) {
  catch_up();
  write(at(a_), {"a", "b"});
  kill_with_a_plan(false);
  write(at(a_), {"c"});
  const std::int64_t claimed = journal().end + 1;
  Running& running = start({.until_caught_up = true});
  ASSERT_TRUE(world_.run_while([&] { return journal().end <= claimed; }, 60s));
  std::int64_t offset = 0;
  ASSERT_EQ(at(b_).append(late_, offset), 0);
  EXPECT_EQ(wait_for(running.result)->failures, 0u);
  EXPECT_EQ(values(at(b_)), (Values{"a", "b", "c"}));
}

TEST_F(MirrorTest, a_late_batch_is_not_taken_for_other_records_of_a_changed_source) {
  catch_up();
  write(at(a_), {"a", "b"});
  kill_with_a_plan(false);
  at(a_) = {};
  write(at(a_), {"", "b", "c", "d"});
  const std::int64_t claimed = journal().end + 1;
  Running& running = start({.until_caught_up = true});
  ASSERT_TRUE(world_.run_while([&] { return journal().end <= claimed; }, 60s));
  std::int64_t offset = 0;
  ASSERT_EQ(at(b_).append(late_, offset), 0);
  EXPECT_EQ(wait_for(running.result)->failures, 1u);
  EXPECT_THAT(notes(), HasSubstr("somebody else has written"));
}

TEST_F(MirrorTest, a_foreign_record_in_the_place_of_a_planned_one_is_noticed) {
  catch_up();
  write(at(a_), {"a", "b"});
  kill_with_a_plan(false);
  write(at(b_), {"foreign"});
  EXPECT_EQ(catch_up().failures, 1u);
  EXPECT_THAT(notes(), HasSubstr("somebody else has written records to the target, from offset 0"));
  EXPECT_EQ(catch_up({.append = true}).failures, 0u);
  EXPECT_EQ(values(at(b_)), (Values{"foreign", "a", "b"}));
}

TEST_F(MirrorTest, append_does_not_double_a_batch_that_landed_behind_a_foreign_one) {
  catch_up();
  write(at(a_), {"a", "b"});
  kill_with_a_plan(false);
  write(at(b_), {"foreign"});
  std::int64_t offset = 0;
  ASSERT_EQ(at(b_).append(late_, offset), 0);
  write(at(a_), {"c"});
  EXPECT_EQ(catch_up({.append = true}).failures, 0u);
  EXPECT_EQ(values(at(b_)), (Values{"foreign", "a", "b", "c"}));
}

TEST_F(MirrorTest, a_foreign_record_stops_only_its_partition) {
  add_topic(a_, "t", 2);
  start({.append = true});
  world_.run_for(2s);
  write(at(b_), {"foreign"});
  for (const std::size_t index : {0u, 1u}) write(at(a_, index), {"a"});
  world_.run_for(10s);
  EXPECT_EQ(values(at(b_, 0)), Values{"foreign"});
  EXPECT_EQ(values(at(b_, 1)), Values{"a"});
  EXPECT_EQ(runs_.back().reported.failures, 1u);
}

TEST_F(MirrorTest, leaves_a_target_alone_that_has_records_already) {
  add_topic(b_, "t", 1);
  write(at(a_), {"a"});
  write(at(b_), {"foreign"});
  EXPECT_EQ(catch_up().failures, 1u);
  EXPECT_EQ(values(at(b_)), Values{"foreign"});
}

TEST_F(MirrorTest, an_idle_mirror_ends_when_a_second_one_starts) {
  Running& first = start();
  world_.run_for(2s);
  start();
  EXPECT_THAT(wait_for(first.result).error().message, HasSubstr("another mirror"));
}

TEST_F(MirrorTest, says_what_retention_took_first_and_goes_on) {
  write(at(a_), {"a"});
  catch_up();
  write(at(a_), {"b", "c", "d"});
  at(a_).start = 3;
  EXPECT_EQ(catch_up().overtaken, 2u);
  EXPECT_THAT(notes(), HasSubstr("deleted offsets 1 to 2"));
  EXPECT_EQ(values(at(b_)), (Values{"a", "d"}));
}

TEST_F(MirrorTest, a_source_topic_that_was_made_anew_is_copied_once_the_old_copy_is_gone) {
  write(at(a_), {"old"});
  catch_up();
  a_.topics.erase("t");
  add_topic(a_, "t", 1);
  write(at(a_), {"a", "b"});
  EXPECT_EQ(catch_up().failures, 1u);
  b_.topics.erase("t");
  EXPECT_EQ(catch_up().failures, 0u);
  EXPECT_EQ(values(at(b_)), (Values{"a", "b"}));
}

TEST_F(MirrorTest, makes_batches_smaller_until_they_fit_and_names_a_record_that_does_not) {
  catch_up();
  at(b_).batch_bytes_max = 500;
  write(at(a_), Values(40, std::string(100, 'x')));
  write(at(a_), {std::string(600, 'y'), "z"});
  EXPECT_EQ(catch_up().failures, 1u);
  EXPECT_THAT(notes(), HasSubstr("from offset 40 on: MESSAGE_TOO_LARGE"));
  at(b_).batch_bytes_max = 1000;
  EXPECT_EQ(catch_up().failures, 0u);
  EXPECT_EQ(values(at(b_)), values(at(a_)));
}

TEST_F(MirrorTest, takes_a_new_producer_when_the_target_has_forgotten_the_old_one) {
  write(at(a_), {"a"});
  catch_up();
  at(b_).next_sequence.clear();
  write(at(a_), {"b"});
  EXPECT_EQ(catch_up().failures, 0u);
  EXPECT_EQ(values(at(b_)), (Values{"a", "b"}));
}

TEST_F(MirrorTest, gives_up_catching_up_after_its_patience) {
  a_.leader = -1;
  const auto result = wait_for(start({.until_caught_up = true, .patience = 20s}).result);
  EXPECT_THAT(result.error().message, HasSubstr("the source: t partition 0: LEADER_NOT_AVAILABLE"));
}

TEST_F(MirrorTest, has_not_caught_up_while_the_source_cannot_describe_a_topic) {
  a_.topics["t"].metadata_error = wire::code(KafkaError::leader_not_available);
  const auto result = wait_for(start({.until_caught_up = true, .patience = 20s}).result);
  EXPECT_THAT(result.error().message, HasSubstr("the source: topic t: LEADER_NOT_AVAILABLE"));
}

TEST_F(MirrorTest, moves_a_group_back_only_from_where_it_has_put_it) {
  write(at(a_), {"a", "b", "c"});
  for (const char* group : {"reset", "moved", "active"}) a_.groups.all[group].offsets[kT] = 2;
  catch_up();
  a_.groups.all["reset"].offsets[kT] = 1;
  b_.groups.all["moved"].offsets[kT] = 3;
  b_.groups.all["moved"].metadata.clear();
  a_.groups.all["active"].offsets[kT] = 3;
  b_.groups.all["active"].subscriptions["member"] = {};
  EXPECT_EQ(catch_up().groups, 1u);
  EXPECT_EQ(b_.groups.all["reset"].offsets[kT], 1);
  EXPECT_EQ(b_.groups.all["moved"].offsets[kT], 3);
  EXPECT_EQ(b_.groups.all["active"].offsets[kT], 2);
  EXPECT_THAT(notes(), HasSubstr("group active has members on the target"));
}

TEST_F(MirrorTest, needs_no_more_of_the_source_than_the_old_gateway_has) {
  for (const wire::ApiInfo& api : wire::api_table())
    if (!std::set{1, 2, 3, 9, 10, 18}.contains(api.key)) a_.lacks.insert(api.key);
  a_.topics["t"].id = {};
  at(a_).start = at(a_).end = 8'800'000'000'000'000'000;
  write(at(a_), {"a", "b"});
  at(a_).end -= 1;
  write(at(a_), {"given twice", "c"});
  a_.groups.all["g"].offsets[kT] = at(a_).start + 1;
  EXPECT_EQ(catch_up().failures, 0u);
  EXPECT_THAT(notes(), testing::AllOf(HasSubstr("--group"), HasSubstr("offsets twice")));
  EXPECT_EQ(values(at(b_)), (Values{"a", "b", "c"}));
  catch_up({.groups = Selection{{"g"}}});
  EXPECT_EQ(b_.groups.all["g"].offsets.at(kT), 1);
}

TEST_F(MirrorTest, goes_back_and_forth_with_only_what_is_new) {
  transact(at(a_), {"a"}, MarkerType::commit);
  transact(at(a_), {"b"}, MarkerType::commit);
  catch_up();
  write(at(b_), {"c"});
  b_.groups.all["old"].offsets[kT] = 2;
  b_.groups.all["new"].offsets[kT] = 3;
  EXPECT_EQ(catch_up({}, true).records, 1u);
  EXPECT_EQ(a_.groups.all["old"].offsets.at(kT), 3);
  EXPECT_EQ(a_.groups.all["new"].offsets.at(kT), 5);
  write(at(a_), {"d"});
  EXPECT_EQ(catch_up().records, 1u);
  for (TestBroker* broker : {&a_, &b_})
    EXPECT_EQ(values(at(*broker)), (Values{"a", "b", "c", "d"}));
}

TEST_F(MirrorTest, mirrors_in_both_directions_at_once_do_not_send_a_record_round) {
  write(at(a_), {"a"});
  start();
  world_.run_for(10s);
  start({}, true);
  world_.run_for(2s);
  write(at(a_), {"b"});
  world_.run_for(30s);
  EXPECT_EQ(values(at(a_)), (Values{"a", "b"}));
  EXPECT_EQ(values(at(b_)), (Values{"a", "b"}));
}

TEST_F(MirrorTest, a_thinned_map_and_a_rewritten_journal_keep_a_group_exact) {
  Values gaps;
  for (int i = 0; i < 50'000; ++i) gaps.insert(gaps.end(), {"x", ""});
  for (int i = 0; i < 30; ++i) write(at(a_), gaps);
  a_.groups.all["slow"].offsets[kT] = 2001;
  catch_up();
  // What stands before the last entry with all runs is what DeleteRecords would have removed.
  for (const SharedBytes& batch : journal().batches)
    if (batch.size() > 2 * kPartitionRunsMax)
      journal().start = record::BatchView::front_of(batch.view())->base_offset().value;
  ASSERT_GT(journal().start, 0);
  b_.groups.all.clear();
  a_.groups.all["late"].offsets[kT] = 4001;
  EXPECT_EQ(catch_up().records, 0u);
  EXPECT_EQ(at(b_).end, 1'500'000);
  EXPECT_EQ(b_.groups.all["slow"].offsets.at(kT), 1001);
  EXPECT_LT(b_.groups.all["late"].offsets.at(kT), 2001);
  EXPECT_THAT(notes(), HasSubstr("group late is so far behind"));
}

}  // namespace
}  // namespace weir::mirror
