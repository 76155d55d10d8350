// Produce under a topic's configs: the memory of rewritten batches, and configs that have changed.
#include <gtest/gtest.h>

#include "broker/error_map.h"
#include "broker/handlers/handlers.h"
#include "broker/testing/batches.h"
#include "broker/testing/rig.h"
#include "wire/produce.h"

namespace weir::broker::handlers {
namespace {

using testing::make_batch;
using Codes = std::vector<std::int16_t>;

constexpr std::size_t kUnfoldedBytes = 500'000;
constexpr int kMany = 30;

class ProduceSettings : public ::testing::Test {
 protected:
  ProduceSettings() {
    rig.engine.state.add_topic("plain", kMany, {{"compression.type", "uncompressed"}});
  }
  void send(const std::string& topic, int partitions, const SharedBytes& batch) {
    wire::ProduceRequest request{.acks = -1, .timeout_ms = 30'000};
    request.topic_data.push_back({.name = topic});
    for (int i = 0; i < partitions; ++i)
      request.topic_data[0].partition_data.push_back({i, BytesChain(batch)});
    client.send(request, 9);
  }
  Codes answer() {
    const auto response = client.receive<wire::ProduceResponse>(9);
    Codes codes;
    for (const auto& row : response.responses.at(0).partition_responses)
      codes.push_back(row.error_code);
    return codes;
  }
  std::size_t bytes_at_engine() const { return rig.engine.appended.size() * kUnfoldedBytes; }

  testing::Rig rig{handler_table(), {.memory = std::size_t{32} << 20}};
  testing::RawClient client = rig.connect();
  SharedBytes folded = make_batch({.value_bytes = kUnfoldedBytes, .codec = codec::Codec::zstd});
};

TEST_F(ProduceSettings, rewritten_batches_wait_for_memory_while_the_store_is_slow) {
  rig.engine.held = true;
  for (int i = 0; i < kMany; ++i) send("plain", 1, folded);
  EXPECT_FALSE(client.next_frame(1s));
  EXPECT_LE(bytes_at_engine(), rig.memory.flush.used());
  EXPECT_LE(rig.memory.flush.used(), rig.memory.flush.bytes_max());
  rig.engine.release();
  for (int i = 0; i < kMany; ++i) EXPECT_EQ(answer(), Codes{0}) << i;
  EXPECT_EQ(rig.memory.flush.used(), 0u);
}

TEST_F(ProduceSettings, of_a_request_that_unfolds_beyond_memory_the_rest_may_be_sent_again) {
  send("plain", kMany, folded);
  const Codes codes = answer();
  EXPECT_EQ(codes.front(), 0);
  EXPECT_EQ(codes.back(), code(KafkaError::not_enough_replicas));
  EXPECT_LE(bytes_at_engine(), rig.memory.flush.bytes_max());
}

TEST_F(ProduceSettings, nothing_is_refused_by_a_config_that_another_broker_has_changed) {
  const api::ConfigMap strict{{"cleanup.policy", "compact"},
                              {"max.message.bytes", "100"},
                              {"message.timestamp.before.max.ms", "1"}};
  for (const auto& [key, value] : strict) {
    rig.engine.state.add_topic(key, 2, {{key, value}});
    rig.engine.barriers = 0;
    send(key, 2, make_batch({.value_bytes = 200, .keys = false}));
    rig.run_while([&] { return rig.engine.barriers == 0; }, 1s);
    rig.engine.state.find(key)->configs.clear();
    ++rig.engine.state.find(key)->config_version;
    EXPECT_EQ(answer(), Codes(2, 0)) << key;
    EXPECT_EQ(rig.engine.barriers, 1) << key;
  }
}

TEST_F(ProduceSettings, no_refusal_by_a_config_is_final_while_the_store_is_away) {
  rig.engine.state.add_topic("small", 2, {{"max.message.bytes", "100"}});
  rig.engine.failure = ErrorCode::unavailable;
  send("small", 2, make_batch({.value_bytes = 200}));
  EXPECT_EQ(answer(), Codes(2, code(KafkaError::not_enough_replicas)));
}

}  // namespace
}  // namespace weir::broker::handlers
