#include "state/partitions/span_source.h"

#include "state/commands/append_spans.h"
#include "state/limits.h"

namespace weir::state {

std::uint64_t SpanSource::total_bytes() const {
  std::uint64_t total = 0;
  for (const NewSpan& span : context_.spans) total += span.bytes;
  return total;
}

api::Refusal SpanSource::open_segment(const command::AppendSpans& command) {
  const Tables& tables = context_.tables;
  if (command.segment_counter < 0 || command.first_byte < 0 || command.segment_bytes <= 0 ||
      command.segment_bytes > kSegmentBytesMax || command.first_byte > command.segment_bytes) {
    return api::Refusal::malformed;
  }
  const std::uint64_t total = total_bytes();
  segment_bytes_ = static_cast<std::uint64_t>(command.segment_bytes);
  next_byte_ = static_cast<std::uint64_t>(command.first_byte);
  segment_name_ = {Position(static_cast<std::uint64_t>(command.segment_born_position)),
                   context_.writer_of(command.segment_writer),
                   static_cast<std::uint64_t>(command.segment_counter)};
  if (total > segment_bytes_ - next_byte_ || segment_name_.born >= context_.position())
    return api::Refusal::malformed;
  // Such a segment may be collected as an orphan at any moment (spec Orphans.tla).
  if (segment_name_.born < tables.meta->horizon) return api::Refusal::born_before_horizon;
  const Slot slot = tables.objects.find_segment(segment_name_);
  known_ = slot != kNoSlot;
  if (!known_) {
    id_ = ObjectId::make(tables.meta->next_object, true);
    return api::Refusal::none;
  }
  const Segment& segment = tables.objects.segment(slot);
  id_ = segment.id();
  const bool agrees =
      segment.bytes() == segment_bytes_ && segment.live_bytes() + total <= segment_bytes_;
  return agrees ? api::Refusal::none : api::Refusal::malformed;
}

bool SpanSource::open_inline(std::int64_t inline_offset) {
  Tables& tables = context_.tables;
  if (inline_offset < 0) return false;
  const std::uint64_t total = total_bytes();
  const auto offset = static_cast<std::uint64_t>(inline_offset);
  if (offset > context_.inline_bytes || total > context_.inline_bytes - offset) return false;
  next_byte_ = context_.inline_first + offset;
  if (context_.inline_sequence) {
    id_ = ObjectId::make(*context_.inline_sequence, false);
    known_ = tables.objects.knows(id_);
  }
  // Commands of one entry never share bytes, so that their sum fits the section.
  if (known_) return tables.objects.inline_live_bytes(id_) + total <= context_.entry.inline_bytes;
  id_ = ObjectId::make(tables.objects.place_inline(tables.meta->next_object, context_.position()),
                       false);
  return true;
}

Offset SpanSource::place(Slot partition, const NewSpan& fresh) {
  Tables& tables = context_.tables;
  Span span;
  span.base = tables.partitions[partition].end();
  span.records = fresh.records;
  span.bytes = fresh.bytes;
  span.object = id_;
  span.first_byte = static_cast<std::uint32_t>(next_byte_);
  span.max_timestamp_ms = fresh.max_timestamp_ms;
  span.epoch = tables.meta->placement_epoch;
  tables.ledger.edit(tables.partitions[partition],
                     [&](Partition& unit, EditKey key) { unit.append(key, span); });
  ++tables.span_count;
  placed_bytes_ += fresh.bytes;
  next_byte_ += fresh.bytes;
  return span.base;
}

void SpanSource::close() {
  // A segment is entered even if no span was placed, so that the state knows to delete it.
  if (id_.is_segment())
    close_segment();
  else if (placed_bytes_ > 0)
    close_inline();
  else
    return;
  if (known_) return;
  context_.tables.edit_meta([&](MetaValues& meta) { meta.next_object = id_.sequence() + 1; });
}

void SpanSource::close_segment() {
  ObjectTable& objects = context_.tables.objects;
  const Slot slot =
      known_ ? objects.find_segment(id_)
             : objects.add_segment(context_.ledger(), id_, segment_name_, segment_bytes_);
  objects.set_segment_live(context_.ledger(), slot,
                           objects.segment(slot).live_bytes() + placed_bytes_);
}

void SpanSource::close_inline() {
  ObjectTable& objects = context_.tables.objects;
  const auto bytes = static_cast<std::uint32_t>(placed_bytes_);
  if (known_) return objects.grow_inline(context_.ledger(), id_.sequence(), bytes);
  const EntryHeader& header = context_.entry.header;
  objects.add_inline(context_.ledger(), id_.sequence(), header.position, nonce_tag_of(header.nonce),
                     bytes);
  context_.inline_sequence = id_.sequence();
}

}  // namespace weir::state
