#include "state/partitions/drop.h"

namespace weir::state {
namespace {

void end_span(FoldContext& context, const Span& span) {
  ObjectTable& objects = context.tables.objects;
  if (span.object.is_segment())
    objects.set_segment_holds_ended(context.ledger(), objects.find_segment(span.object),
                                    context.level);
  objects.release(context.ledger(), span.object, span.bytes);
  --context.tables.span_count;
}

}  // namespace

void drop_below(FoldContext& context, Slot partition, Offset start) {
  context.ledger().edit(context.tables.partitions[partition], [&](Partition& unit, EditKey key) {
    unit.advance_start(key, start, [&](const Span& span) { end_span(context, span); });
  });
  context.tables.aborted.forget_below(context.ledger(), partition, start);
}

void drop_partition(FoldContext& context, Slot partition) {
  Tables& tables = context.tables;
  tables.aborted.forget_below(context.ledger(), partition, tables.partitions[partition].end());
  tables.open_partitions.forget_partition(context.ledger(), partition);
  context.ledger().edit(context.tables.partitions[partition], [&](Partition& unit, EditKey key) {
    unit.remove(key, [&](const Span& span) { end_span(context, span); });
  });
}

}  // namespace weir::state
