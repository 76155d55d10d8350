// `weir txn`, on a broker whose answers the test chooses.
#include <algorithm>

#include "cli/testing/commands_fixture.h"

namespace weir::cli {
namespace {

class TxnCommandTest : public testing::CommandsTest {
 protected:
  TxnCommandTest() {
    broker_.add_topic("t", 1);
    broker_.topics["t"].partitions[0].end = 10;
    broker_.transactions.writers = {{{.producer_id = 7, .current_txn_start_offset = 4}}};
  }
  void open_as(const std::string& id) {
    broker_.transactions.described = {
        {.transactional_id = id,
         .transaction_state = "Ongoing",
         .transaction_timeout_ms = 900'000,
         .transaction_start_time_ms = client_.loop().wall_now().value - 252'500,
         .producer_id = 7,
         .topics = {{"t", {0}}}}};
  }
  /// Returns what follows "weir txn abort " in the output of `blockers`.
  std::string words_that_abort(const std::string& id) {
    open_as(id);
    EXPECT_EQ(run({"txn", "blockers", "t"}), 0) << console_.errors;
    constexpr std::string_view kLead = "  to abort it: weir txn abort ";
    return console_.output.substr(console_.output.rfind(kLead) + kLead.size());
  }
  void expect_output(const char* part) {
    EXPECT_TRUE(console_.output.contains(part)) << console_.output;
  }
};

TEST_F(TxnCommandTest, blockers_names_who_holds_up_the_readers) {
  open_as("shop-1");
  ASSERT_EQ(run({"txn", "blockers", "t", "-b", "broker:9092", "--user", "a b"}), 0);
  expect_output("shop-1 holds up 6 records in 1 partition\n");
  expect_output(", 4m12s ago\n");
  expect_output(", in 10m47s\n");
  expect_output("weir txn abort shop-1 --bootstrap broker:9092 --user 'a b'\n");
}

TEST_F(TxnCommandTest, blockers_shows_people_only_the_oldest_of_many) {
  for (std::int64_t producer = 100; producer < 124; ++producer)
    broker_.transactions.writers.begin()->push_back(
        {.producer_id = producer, .current_txn_start_offset = 5});
  ASSERT_EQ(run({"txn", "blockers", "t"}), 0);
  expect_output("producer 7 holds up");
  expect_output("\n5 younger ones follow");
}

TEST_F(TxnCommandTest, an_id_is_quoted_or_left_out_of_the_command) {
  EXPECT_EQ(words_that_abort("it's $(x)"), "'it'\\''s $(x)'\n");
  for (const std::string& id :
       {std::string("a\nb"), std::string("a\0b", 3), std::string("--help"), std::string("a\\"),
        std::string("\xff"), std::string(32'767, 'x')}) {
    EXPECT_EQ(words_that_abort(id), "--producer-id 7\n");
    EXPECT_EQ(std::ranges::count(console_.output, '\n'), 8);
    EXPECT_LT(console_.output.size(), 500u);
  }
}

TEST_F(TxnCommandTest, a_transaction_without_an_owner_gets_no_command) {
  ASSERT_EQ(run({"txn", "blockers", "t"}), 0);
  expect_output("producer 7 holds up 6 records");
  ASSERT_EQ(run({"txn", "blockers", "t", "-o", "json"}), 0);
  expect_output(R"({"id":null,"state":null,"producer_id":7,)");
  expect_output(R"("command":null})");
}

TEST_F(TxnCommandTest, a_commit_that_is_decided_is_not_aborted) {
  open_as("shop-1");
  broker_.transactions.described.front().transaction_state = "PrepareCommit";
  ASSERT_EQ(run({"txn", "abort", "shop-1"}), 0);
  expect_output("nothing has changed");
  EXPECT_EQ(broker_.transactions.heard, "");
}

}  // namespace
}  // namespace weir::cli
