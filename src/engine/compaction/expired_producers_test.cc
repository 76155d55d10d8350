// Compaction keeps an empty batch for each producer, but only while the cluster remembers it.
#include <gtest/gtest.h>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

class ExpiredProducersTest : public testing::MaintenanceFixture {
 protected:
  void write_as_a_new_producer(api::PartitionRef at) {
    const ProducerId id = get(node("a"), a()->new_producer_id(soon("a"))).value();
    record::BatchBuilder builder(
        {.producer_id = id, .producer_epoch = ProducerEpoch(0), .base_sequence = 0});
    builder.append(
        {.timestamp = WallMillis(true_time()), .key = as_bytes("k"), .value = as_bytes("v")});
    write_batch(at, std::move(builder).finish().value());
  }
  std::size_t count_batches(api::PartitionRef at) {
    const SharedBytes bytes = fetch("a", a(), at, Offset(0)).records.flatten();
    record::BatchIterator batches(bytes.view());
    std::size_t count = 0;
    while (batches.next().value()) ++count;
    return count;
  }
};

TEST_F(ExpiredProducersTest, compaction_drops_the_last_batch_of_a_producer_once_it_has_expired) {
  rules().producer_expiration = 5min;
  begin();
  const api::PartitionRef at =
      make_topic("t", {{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0"}});
  for (int i = 0; i < 10; ++i) write_as_a_new_producer(at);
  write(at, {});
  world_.run_for(2min);
  ASSERT_EQ(read(at).size(), 1u);
  ASSERT_EQ(count_batches(at), 11u);

  world_.run_for(15min);
  write(at, {});
  world_.run_for(2min);
  EXPECT_EQ(count_batches(at), 1u);
}

}  // namespace
}  // namespace weir::engine
