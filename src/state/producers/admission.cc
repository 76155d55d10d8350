#include "state/producers/admission.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "state/limits.h"
#include "state/transactions/writes.h"

namespace weir::state {
namespace {

std::uint64_t place_of(const Tables& tables, const api::PartitionRef& at) {
  const std::string& name = tables.topics.find(at.topic)->info().name;
  return hash128(weir::as_bytes(name), static_cast<std::uint64_t>(at.partition.value)).low;
}

/// A producer that is known, and began at sequence 0 everywhere, is taken for one that never left.
bool may_have_lost_its_point(const Tables& tables, ProducerId id) {
  if (id > tables.resume_points.displaced_id_max()) return false;
  const Producer* producer = tables.producers.find(id);
  if (producer == nullptr) return true;
  const Slab<Sequences>& all = tables.producers.sequences();
  for (Slot slot = producer->first; slot != kNoSlot; slot = all[slot].in_producer.next)
    if (all[slot].runs().resumed()) return true;
  return false;
}

bool may_resume(const Tables& tables, const api::PartitionRef& at, const ProducerRun& run) {
  const ResumePoint* point = tables.resume_points.find(place_of(tables, at), run.producer);
  // An epoch of the second protocol is one transaction, in which nothing is forgotten.
  if (point == nullptr)
    return run.resumes && run.transaction != kAnyTransaction &&
           may_have_lost_its_point(tables, run.producer);
  if (point->epoch != run.epoch) return false;
  return point->next_sequence == run.first_sequence || (run.resumes && point->topic_deleted);
}

/// Keeps a resume point for each pair in one list: that of a producer, or of a deleted partition.
void keep_resume_points(FoldContext& context, Slot first, Sequences::Links Sequences::* list) {
  if (context.level < kLevel2 || first == kNoSlot) return;
  Tables& tables = context.tables;
  const Slab<Sequences>& all = tables.producers.sequences();
  std::vector<ResumePoint> points;
  for (Slot slot = first; slot != kNoSlot; slot = (all[slot].*list).next) {
    const Sequences& pair = all[slot];
    points.push_back({.place = place_of(tables, pair.at()),
                      .producer = pair.producer(),
                      .next_sequence = pair.runs().next_sequence(),
                      .epoch = pair.runs().epoch(),
                      .topic_deleted = list == &Sequences::in_partition});
  }
  // The lists have another order in a state that was loaded.
  std::ranges::sort(points, {}, [](const ResumePoint& point) {
    return std::tuple(point.producer, point.place, point.epoch, point.next_sequence);
  });
  tables.ledger.edit(tables.resume_points, [&](ResumePoints& unit, EditKey key) {
    for (const ResumePoint& point : points) unit.add(key, point);
  });
}

/// A transactional run can repeat only what its transaction holds. Sequences that plain batches or
/// an earlier transaction have used would be acknowledged, and their records never committed.
bool repeats_foreign_records(const Tables& tables, Slot partition, const ProducerRun& run,
                             const ItemOutcome& checked) {
  const bool is_placed = checked.refusal == api::Refusal::duplicate;
  if (run.transaction == kNoTransaction ||
      (!is_placed && checked.refusal != api::Refusal::duplicate_forgotten))
    return false;
  const std::optional<Offset> first = tables.open_partitions.first_of(run.producer, partition);
  return !first || (is_placed && checked.value < first->value);
}

/// Forgets the longest idle producer, or passes over it if its transaction is open.
void displace_one(FoldContext& context, std::uint64_t& uses) {
  ProducerTable& producers = context.tables.producers;
  const Producer& idle = *producers.longest_idle();
  if (context.tables.transactions.is_open(idle.id()))
    producers.renew_longest_idle(context.ledger(), ++uses);
  else
    forget_producer(context, idle);
}

}  // namespace

ItemOutcome admission_of(const Tables& tables, Slot partition, const ProducerRun& run,
                         std::int32_t records) {
  if (const api::Refusal refusal = judge_run(tables, partition, run); refusal != api::Refusal::none)
    return {refusal, 0};
  const Partition& target = tables.partitions[partition];
  const ItemOutcome checked = tables.producers.check(partition, run, records, target.end());
  if (repeats_foreign_records(tables, partition, run, checked))
    return {api::Refusal::out_of_order_sequence, 0};
  if (checked.refusal != api::Refusal::unknown_producer) return checked;
  if (may_resume(tables, target.ref(), run)) return {api::Refusal::none, target.end().value};
  if (run.transaction == kAnyTransaction) return {api::Refusal::out_of_order_sequence, 0};
  return checked;
}

void accept_run(FoldContext& context, Slot partition, const NewSpan& span, Offset base,
                std::uint64_t& uses) {
  ProducerTable& producers = context.tables.producers;
  const ProducerRun& run = *span.run;
  while (producers.full() && producers.find(run.producer) == nullptr) displace_one(context, uses);
  producers.accept(context.ledger(), partition, run,
                   {.position = context.position(),
                    .use = ++uses,
                    .base = base,
                    .records = span.records,
                    .batches = span.batches});
  if (context.level < kLevel2) return;
  for (std::size_t i = 0; i < kProducersDisplacedPerRunMax; ++i) {
    // The producer of this run is the last one left that could go.
    if (producers.sequences_count() <= producers.pairs_max ||
        producers.longest_idle()->id() == run.producer)
      return;
    displace_one(context, uses);
  }
}

void forget_producer(FoldContext& context, const Producer& producer) {
  keep_resume_points(context, producer.first, &Sequences::in_producer);
  context.tables.producers.expire(context.ledger(), producer.id());
}

void forget_producers_of(FoldContext& context, Slot partition) {
  keep_resume_points(context, context.tables.partitions[partition].first_producer,
                     &Sequences::in_partition);
  context.tables.producers.forget_partition(context.ledger(), partition);
}

}  // namespace weir::state
