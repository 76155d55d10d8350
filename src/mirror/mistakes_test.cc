// After a mistake of its user, the mirror neither looks successful nor spoils the copy.
#include <gmock/gmock.h>

#include "mirror/clusters_for_test.h"

namespace weir::mirror {
namespace {

using testing::HasSubstr;

class MistakesTest : public TwoClusters, public MirrorObserver {
 protected:
  void note(const std::string& sentence) override { notes_ += sentence + "\n"; }
  void report(const MirrorStatus&) override {}
  bool wants_stop() const override { return false; }

  void start(MirrorOptions options = {}, bool back = false) {
    result_.reset();
    Process& process = back ? start_process("b", "a") : start_process();
    process.node.spawn(process.run(run_mirror({process.source, process.target}, std::move(options),
                                              *this, process.node.random()),
                                   result_));
  }
  Result<MirrorStatus> run(MirrorOptions options, bool back = false) {
    options.until_caught_up = true;
    start(std::move(options), back);
    return wait_for(result_);
  }
  MirrorStatus catch_up(MirrorOptions options = {}) { return run(std::move(options)).value(); }
  std::string refusal(Selection topics = {}, bool back = false) {
    const Result<MirrorStatus> result = run({.topics = std::move(topics)}, back);
    return result ? "none" : result.error().message;
  }

  std::string notes_;
  std::optional<Result<MirrorStatus>> result_;
};

TEST_F(MistakesTest, fails_while_the_source_holds_copied_records_that_the_target_has_deleted) {
  write(at(a_), {"", "", "a", "b", "c"});
  catch_up();
  at(b_).start = 2;
  at(a_).start = 3;
  EXPECT_EQ(catch_up().failures, 1u);
  EXPECT_THAT(notes_, HasSubstr("topic t: the target has deleted copied records"));
  EXPECT_EQ(catch_up({.allow_deleted = true}).failures, 0u);
  at(a_).start = 4;
  EXPECT_EQ(catch_up().failures, 0u);
}

TEST_F(MistakesTest, refuses_one_cluster_before_it_writes) {
  add_topic(b_, "t", 1);
  b_.topics["t"].id = a_.topics["t"].id;
  EXPECT_THAT(refusal(), HasSubstr("the same cluster"));
  EXPECT_EQ(b_.topics.size(), 1u);
}

TEST_F(MistakesTest, has_not_caught_up_if_a_part_of_the_selection_fits_nothing) {
  EXPECT_THAT(refusal({{"t", "T*"}}), HasSubstr("no topic T*; check the spelling"));
  EXPECT_THAT(refusal({.excluded = {"*"}}), HasSubstr("--exclude-topic"));
  EXPECT_THAT(refusal({}, true), HasSubstr("swapped"));
  EXPECT_EQ(a_.topics.size() + b_.topics.size(), 1u);
  a_.groups.all["billing"].offsets[{"t", PartitionIndex(0)}] = 0;
  EXPECT_EQ(catch_up({.groups = Selection{{"bill*", "biling", "Bill*"}}}).failures, 2u);
  EXPECT_THAT(notes_, HasSubstr("no group biling with offsets"));
}

TEST_F(MistakesTest, a_source_topic_that_is_made_anew_under_the_mirror_is_not_mixed_in) {
  write(at(a_), {"old"});
  start();
  world_.run_for(1s);
  at(a_) = {};
  ++a_.topics["t"].id.bytes[2];
  for (const char* value : {"new0", "new1", "new2"}) write(at(a_), {value});
  world_.run_for(20s);
  EXPECT_EQ(values(at(b_)), Values{"old"});
  EXPECT_THAT(notes_, HasSubstr("a copy of another topic"));
}

}  // namespace
}  // namespace weir::mirror
