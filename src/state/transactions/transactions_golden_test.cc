// Random commands of transactions: against recorded digests (docs/formats/commands.md; rules in
// state/golden_test.cc), and against snapshots that are written while they go on.
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <random>
#include <sstream>

#include "state/commands/advance_start.h"
#include "state/commands/create_topics.h"
#include "state/commands/delete_groups.h"
#include "state/commands/delete_topics.h"
#include "state/commands/expire_transactional_ids.h"
#include "state/snapshot/snapshot.h"
#include "state/testing/fix_checksums.h"
#include "state/testing/transaction_rig.h"

namespace weir::state {
namespace {

const std::string kFolder = WEIR_GOLDEN_LOGS "/level-2/";

/// Plays clients that are sometimes out of date.
class RandomTransactions : public testing::TransactionRig {
 public:
  explicit RandomTransactions(std::uint64_t seed) : random_(seed) {}

  void step() {
    name = std::string(1, static_cast<char>('a' + below(5)));
    const TransactionalId* known = state().transactions().find(name);
    if (known == nullptr || below(40) == 0) return void(init());
    const Pair pair = below(12) == 0 && known->previous.is_set() ? known->previous : known->current;
    const std::int32_t what = below(100);
    if (what < 40) return write_next(pair, below(2) ? 1 : transaction_begun_at(known->began));
    if (what < 60)
      return void(cluster.propose(offset_command(below(8) ? pair : Pair(), what, group())));
    if (what < 68) return void(begin(pair));
    if (what < 72) return void(init(pair));
    if (what < 92) {
      const bool commit = below(2) == 0;
      return void(end(pair, commit, static_cast<EndedBy>(below(3))));
    }
    remove_something(*known);
  }

 private:
  std::int32_t below(std::uint64_t bound) { return narrow<std::int32_t>(random_() % bound); }
  std::string group() { return "g" + std::to_string(below(3)); }
  void write_next(Pair pair, std::uint64_t transaction) {
    const std::int32_t partition = below(3);
    std::int32_t sequence = 0;
    for (const api::ProducerInfo& producer : state().producers(at(partition)))
      if (producer.id == pair.id && producer.epoch == pair.epoch)
        sequence = producer.last_sequence + 1;
    write(pair, partition, sequence, transaction);
  }
  void remove_something(const TransactionalId& known) {
    const std::int32_t what = below(16);
    if (what < 5) {
      cluster.propose(command::DeleteGroups{{group()}});
    } else if (what < 10) {
      cluster.propose(command::ExpireTransactionalIds{
          {{known.current.id.value, narrow<std::int64_t>(known.changed.value)}}});
    } else if (what < 15) {
      command::AdvanceStart command;
      command.partitions.push_back({.topic_id = topic, .start_offset = info(0).end.value * 3 / 4});
      cluster.propose(command);
    } else {
      cluster.propose(command::DeleteTopics{{topic}});
      topic = cluster.add_topic("t" + std::to_string(state().position()->value), 3);
    }
  }

  std::mt19937_64 random_;
};

SharedBytes snapshot_of(State& state) {
  SnapshotWriter writer(state);
  writer.step(SIZE_MAX);
  return writer.finish().flatten();
}

/// Returns the recorded file, after writing it if that is asked for.
std::string recorded(const std::string& name, std::string_view present) {
  if (std::getenv("WEIR_WRITE_GOLDEN_LOGS") != nullptr)
    std::ofstream(kFolder + name, std::ios::binary) << present;
  std::ifstream file(kFolder + name, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

/// Plays at least 300 steps, and until all four tables have rows.
void play(RandomTransactions& game, std::ostream& lines) {
  for (int step = 0;; ++step) {
    const StateCounts counts = game.state().counts();
    if (step >= 300 && counts.open_partitions && counts.pending_offsets && counts.aborted_ranges)
      return;
    game.step();
    const EntryView entry = decode_entry(game.cluster.entries().back()).value();
    const EncodedCommand& command = entry.groups.at(0).commands.at(0);
    lines << std::dec << command.type << ' ' << to_hex(command.body.view()) << ' ' << std::hex
          << game.state().digest().low << '\n';
  }
}

TEST(GoldenTransactions, commands_have_the_recorded_bytes_and_digests_and_their_snapshot_loads) {
  RandomTransactions game(19);
  std::ostringstream lines;
  play(game, lines);
  EXPECT_EQ(lines.str(), recorded("transactions.txt", lines.str()));
  const std::string snapshot =
      recorded("transactions-snapshot.bin", as_text(snapshot_of(game.state()).view()));
  Result<State> loaded = load_snapshot(SharedBytes::copy_of(as_bytes(snapshot)));
  ASSERT_TRUE(loaded.has_value()) << describe(loaded.error());
  EXPECT_EQ(loaded->digest(), game.state().digest());
}

TEST(TransactionSnapshots, whatever_the_fold_accepts_loads_and_goes_on_alike) {
  std::uint64_t seed = std::random_device{}();
  for (int round = 0; round < 40; ++round, ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    RandomTransactions game(seed);
    for (int i = 0; i < 10 * round; ++i) game.step();
    const std::size_t before = game.cluster.entries().size();
    SnapshotWriter writer(game.state());
    while (!writer.step(2)) game.step();
    Result<State> loaded = load_snapshot(writer.finish().flatten());
    ASSERT_TRUE(loaded.has_value()) << describe(loaded.error());
    for (int i = 0; i < 100; ++i) game.step();
    for (std::size_t i = before; i < game.cluster.entries().size(); ++i)
      loaded->apply(decode_entry(game.cluster.entries()[i]).value());
    ASSERT_EQ(loaded->digest(), game.state().digest());
  }
}

TEST(TransactionSnapshots, with_a_changed_byte_and_right_checksums_never_load_as_another_state) {
  RandomTransactions game(19);
  std::ostringstream lines;
  play(game, lines);
  const SharedBytes good = snapshot_of(game.state());
  std::size_t refused = 0;
  for (std::size_t i = 0; i < good.size(); ++i) {
    SharedBytes bad = SharedBytes::copy_of(good.view());
    bad.mutable_view()[i] ^= std::byte{1};
    testing::fix_snapshot(bad.mutable_view());
    const Result<State> loaded = load_snapshot(bad);
    if (loaded) EXPECT_EQ(loaded->digest(), game.state().digest());
    refused += loaded ? 0 : 1;
  }
  EXPECT_GT(refused, good.size() / 2);
}

}  // namespace
}  // namespace weir::state
