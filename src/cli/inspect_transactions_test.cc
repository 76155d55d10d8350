// What `weir inspect` says of the entries and snapshots of a cluster with transactions.
#include <boost/json/serialize.hpp>

#include "cli/inspect.h"
#include "engine/testing/committed_reads_fixture.h"
#include "state/commands/commit_offsets.h"
#include "state/commands/end_transaction.h"
#include "state/commands/expire_transactional_ids.h"
#include "state/commands/replace_spans.h"
#include "state/testing/log_builder.h"

namespace weir::cli {
namespace {

using namespace state::command;

void expect_parts(const std::string& text, std::initializer_list<const char*> parts) {
  for (const char* part : parts) EXPECT_TRUE(text.contains(part)) << part << " in " << text;
}

class InspectTransactionsTest : public engine::testing::CommittedReadsFixture {
 protected:
  InspectTransactionsTest() {
    options_.snapshot_entries = 1;
    options_.snapshot_interval_min = 1s;
    rules().merge_interval = 24h;
    begin();
    const api::PartitionRef at = make_topic("orders");
    Writer older = writer("older", api::TransactionProtocol::first);
    send(older, at, {});
    abort(older);
    Writer newer = writer("newer");
    send(newer, at, {});
    commit(newer);
    send(newer, at, {});
    world_.run_for(2s);
    make_topic("last");
    world_.run_for(2s);
  }
  SharedBytes object(const std::string& name) {
    return get(node("observer"), store_.get(name)).value();
  }
};

TEST_F(InspectTransactionsTest, the_log_tells_who_ended_what_and_how) {
  TopicNames names;
  std::string all;
  for (const auto& [name, bytes] : objects("log/")) {
    const Shown shown = show_entry(name, object(name), names);
    all += shown.text + boost::json::serialize(shown.json);
  }
  expect_parts(
      all, {"init_transactional_id", "transactional id older, a new instance", "begin_transaction",
            "in the transaction that began at position ", ", in a transaction",
            "abort by a client of the first protocol", "commit by a client of the second protocol",
            "topic orders partition 0: marker", R"("transactional":true)", R"("commit":false)",
            R"("markers":[{)"});
  EXPECT_FALSE(all.contains("does not decode"));
}

TEST_F(InspectTransactionsTest, a_snapshot_counts_them) {
  const std::string name = objects("snapshot/").rbegin()->first;
  const Shown shown = show_snapshot(name, object(name));
  expect_parts(shown.text, {"2 transactional ids, 1 open transactions with 1 partitions and 0 "
                            "offsets, 1 aborted ranges"});
  expect_parts(boost::json::serialize(shown.json),
               {R"("end":5,"last_stable":4)", R"("aborted_ranges":1)"});
}

template <class Command>
std::string described(const Command& command) {
  TopicNames names;
  boost::json::object json;
  std::string text;
  describe_command(state::testing::encoded(command), state::kLevel2, names, json, text);
  return text + boost::json::serialize(json);
}

TEST(DescribeCommand, shows_pending_offsets_expired_ids_and_merges_without_aborted_records) {
  expect_parts(described(CommitOffsets{.transaction = 9, .producer_id = 3, .producer_epoch = 4}),
               {"producer 3 epoch 4, in the transaction that began at position 7"});
  EXPECT_FALSE(described(CommitOffsets{}).contains("producer"));
  expect_parts(described(ExpireTransactionalIds{.ids = {{.producer_id = 3, .guard_changed = 8}}}),
               {"the transactional id of producer 3", R"("guard_changed":8)"});
  expect_parts(described(ReplaceSpans{.runs = {{.without_aborted = true}}}),
               {"without aborted records", R"("without_aborted":true)"});
}

TEST(DescribeCommand, an_end_may_lack_markers_but_not_have_broken_ones) {
  expect_parts(described(EndTransaction{}), {"abort by a broker", R"("markers":[])"});
  expect_parts(described(EndTransaction{.columns = SharedBytes::copy_of(as_bytes("nonsense"))}),
               {"does not decode"});
}

}  // namespace
}  // namespace weir::cli
