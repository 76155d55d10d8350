// The start of a partition, while messages are removed from its stream.
#include "gateway/records/records_for_test.h"

namespace weir::gateway::test {
namespace {

class StartTest : public RecordsTest {};

INSTANTIATE_TEST_SUITE_P(Servers, StartTest,
                         testing::Values(nats::sim::kOldServer, nats::sim::kNewServer));

TEST_P(StartTest, removed_records_are_not_passed_over_while_the_new_start_is_being_read) {
  // The gateway knows ten messages. Retention takes some of these, or some unread ones too.
  for (const int removed : {3, 12}) {
    SCOPED_TRACE(removed);
    make_stream({.max_messages = 10});
    store_many(0, 10);
    Gateway& a = start();
    EXPECT_FALSE(a.fetch(9).records.empty());
    store_many(10, removed);
    // The read that would tell the new start gets lost; unread messages are folded before it.
    const std::string first = "{\"seq\":" + std::to_string(removed + 1) + ",";
    int reads_left = removed > 10 ? 2 : 1;
    nats.server.set_hook([&](const nats::sim::Request& request) {
      const bool is_lost =
          as_text(request.message.body.view()).starts_with(first) && --reads_left == 0;
      return is_lost ? nats::sim::Fate{nats::sim::Fate::Kind::lose_request} : nats::sim::Fate{};
    });
    api::TimestampAnswer unused;
    a.node.spawn(Gateway::keep(a.records.find_timestamps({{kAt, 0}}, a.soon()), unused));
    nats.world.run_for(100ms);
    EXPECT_EQ(reads_left, 0);
    EXPECT_EQ(a.fetch(removed - 2).refusal, api::Refusal::offset_out_of_range);
    nats.server.set_hook([](const nats::sim::Request&) { return nats::sim::Fate{}; });
    a.node.kill();
  }
}

TEST_P(StartTest, the_start_passes_foreign_messages_before_a_deleted_last_one) {
  store_many(0, 2);
  store(SharedBytes::copy_of(as_bytes("foreign")));
  const nats::Sequence last = store(SharedBytes::copy_of(as_bytes("foreign")));
  Gateway& a = start();
  EXPECT_EQ(a.info().start, Offset(0));
  for (const nats::Sequence gone : {nats::Sequence{1}, nats::Sequence{2}, last})
    model.delete_message(kStream, gone);
  EXPECT_EQ(a.info().start, Offset(2));
}

}  // namespace
}  // namespace weir::gateway::test
