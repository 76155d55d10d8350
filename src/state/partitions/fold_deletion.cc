// AdvanceStart and ForgetSegments: how records, and then their segments, leave the state.
#include "state/commands/advance_start.h"
#include "state/commands/forget_segments.h"
#include "state/fold.h"
#include "state/partitions/drop.h"

namespace weir::state {
namespace {

ItemOutcome advance(FoldContext& context, const command::AdvanceStart::AdvancedPartition& item) {
  Tables& tables = context.tables;
  if (item.start_offset < 0) return {api::Refusal::malformed, 0};
  const Topic* topic = tables.topics.find(item.topic_id);
  if (topic == nullptr) return {api::Refusal::unknown_topic, 0};
  Slot slot = tables.topics.partition_slot({item.topic_id, PartitionIndex(item.partition)});
  if (slot == kNoSlot) return {api::Refusal::unknown_partition, 0};
  const Partition& partition = tables.partitions[slot];
  Offset start(item.start_offset);
  if (start > partition.end()) return {api::Refusal::offset_out_of_range, 0};
  // Retention decided on the basis of this start and these settings, so they must still hold.
  bool guards_hold = (item.guard_start < 0 || item.guard_start == partition.start().value) &&
                     context.settings_guards_hold(*topic, item);
  if (!guards_hold) return {api::Refusal::guard_mismatch, 0};
  // A start that is already further on counts as a success.
  if (start > partition.start()) drop_below(context, slot, start);
  return {api::Refusal::none, partition.start().value};
}

api::Refusal forget(FoldContext& context, const command::ForgetSegments::ForgottenSegment& item) {
  Tables& tables = context.tables;
  if (item.born < 0 || item.counter < 0) return api::Refusal::malformed;
  SegmentName name{Position(static_cast<std::uint64_t>(item.born)),
                   Incarnation::from_bytes(item.writer.view()),
                   static_cast<std::uint64_t>(item.counter)};
  Slot slot = tables.objects.find_segment(name);
  if (slot == kNoSlot) return api::Refusal::not_found;
  // The one rule for every deletion: unreferenced, and too old to be named again.
  if (tables.objects.segment(slot).live_bytes() != 0) return api::Refusal::guard_mismatch;
  if (name.born >= tables.meta->horizon) return api::Refusal::guard_mismatch;
  tables.objects.remove_segment(context.ledger(), slot);
  return api::Refusal::none;
}

}  // namespace

void fold(FoldContext& context, const command::AdvanceStart& command, Verdict& verdict) {
  for (const auto& item : command.partitions) verdict.items.push_back(advance(context, item));
}

void fold(FoldContext& context, const command::ForgetSegments& command, Verdict& verdict) {
  for (const auto& item : command.segments) verdict.item(forget(context, item));
}

}  // namespace weir::state
