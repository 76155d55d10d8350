// A fuzzer cannot guess a digest, so only a seed leads it behind the guards of a rewrite. After a
// change of `prepare`, WEIR_WRITE_GOLDENS=1 writes the seed anew.
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <set>

#include "api/limits.h"
#include "state/commands/advance_clock.h"
#include "state/commands/note_snapshot.h"
#include "state/commands/report_digest.h"
#include "state/fold_fuzz_for_test.h"
#include "state/testing/span_commands.h"

namespace weir::state {
namespace {

using testing::encoded;

constexpr const char* kSeed = WEIR_GOLDEN_LOGS "/../fuzz/fold_fuzz/maintenance";

void write_seed() {
  testing::Cluster cluster;
  prepare(cluster);
  const TopicId topic = testing::topic_id("t");
  const auto merge = testing::rewrite_of(cluster.state(), {topic, PartitionIndex(0)});
  auto compaction = testing::rewrite_of(cluster.state(), {topic, PartitionIndex(1)});
  compaction.segment_counter = 1;
  auto& run = compaction.runs.front();
  run.compacted_to = run.end_offset;
  run.guard_config_version = run.guard_defaults_version = 0;
  run.spans.front().written_ms = 1'700'000'000'000;
  ++run.spans.front().max_timestamp_ms;
  std::ofstream file(kSeed, std::ios::binary);
  for (const auto& [type, body] :
       {encoded(merge), encoded(compaction),
        encoded(command::AdvanceClock{.wall_ms = 1'700'000'060'000}),
        encoded(command::NoteSnapshot{.snapshot_position = 2, .digest_low = 7}),
        encoded(command::ReportDigest{.snapshot_position = 2, .digest_low = 7})})
    file << static_cast<char>(type) << static_cast<char>(body.size())
         << static_cast<char>(body.size() >> 8) << as_text(body.view());
}

TEST(FoldSeeds, the_commands_of_maintenance_are_accepted_at_every_level) {
  if (std::getenv("WEIR_WRITE_GOLDENS")) write_seed();
  std::ifstream file(kSeed, std::ios::binary);
  const std::string seed{std::istreambuf_iterator<char>(file), {}};
  for (std::uint16_t level = 1; level <= api::kFeatureLevelNewest; ++level) {
    testing::Cluster cluster{FeatureLevel(level)};
    prepare(cluster);
    const Incarnation proposer = testing::broker_id(1);
    const CommandGroup group{proposer, cluster.state().last_counter(proposer)->next(),
                             commands_of(as_bytes(seed))};
    std::set<int> types;
    for (const EncodedCommand& command : group.commands) types.insert(command.type);
    EXPECT_EQ(types, (std::set<int>{14, 40, 41, 42}));
    for (const CommandOutcome& outcome : cluster.fold(cluster.log().entry({group})).outcomes) {
      EXPECT_EQ(outcome.status, CommandStatus::applied);
      EXPECT_EQ(outcome.refusal, api::Refusal::none);
      for (const ItemOutcome& item : outcome.items) EXPECT_EQ(item.refusal, api::Refusal::none);
    }
    EXPECT_TRUE(testing::through_snapshot(cluster.state()).has_value());
  }
}

}  // namespace
}  // namespace weir::state
