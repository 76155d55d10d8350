#include "gateway/records/producer_memory.h"

#include <algorithm>

#include "gateway/records/limits.h"
#include "gateway/records/records.h"
#include "gateway/records/stream_message.h"

namespace weir::gateway {
namespace {

state::ProducerRun run_of(const record::BatchView& batch) {
  return {batch.producer_id(), batch.producer_epoch(), batch.base_sequence()};
}

}  // namespace

bool is_sequenced(const record::BatchView& batch) {
  return batch.has_producer() && batch.producer_id() != kOldGatewayProducer &&
         batch.producer_epoch().value >= 0 && batch.base_sequence() >= 0;
}

state::ItemOutcome check_batch(const state::RunMemory& runs, const record::BatchView& batch) {
  return runs.check(run_of(batch), batch.last_offset_delta() + 1, Offset(0));
}

void add_batch(state::RunMemory& runs, const record::BatchView& batch, Offset base) {
  const api::Refusal refusal = check_batch(runs, batch).refusal;
  if (refusal == api::Refusal::duplicate || refusal == api::Refusal::duplicate_forgotten ||
      refusal == api::Refusal::invalid_producer_epoch)
    return;
  if (refusal != api::Refusal::none) runs = {};
  runs.accept(run_of(batch), batch.last_offset_delta() + 1, 1, base);
}

state::RunMemory ProducerMemory::runs_of(ProducerId id) const {
  const auto found = by_id.find(id);
  return found == by_id.end() ? state::RunMemory() : found->second.runs;
}

void ProducerMemory::remember(const record::BatchView& batch, WallMillis written) {
  if (!is_sequenced(batch)) return;
  if (by_id.size() >= kPartitionProducersMax && !by_id.contains(batch.producer_id())) {
    const auto idle =
        std::ranges::min_element(by_id, {}, [](const auto& item) { return item.second.written; });
    forgotten_id_max = std::max(forgotten_id_max, idle->first);
    by_id.erase(idle);
  }
  RememberedProducer& producer = by_id[batch.producer_id()];
  add_batch(producer.runs, batch, batch.base_offset());
  producer.written = written;
  producer.last_timestamp_ms = greatest_timestamp(batch);
}

void ProducerMemory::forget_before(WallMillis time) {
  std::erase_if(by_id, [&](const auto& item) {
    if (item.second.written >= time) return false;
    forgotten_id_max = std::max(forgotten_id_max, item.first);
    return true;
  });
}

}  // namespace weir::gateway
