#include "state/producers/admission.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "state/limits.h"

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
  if (point == nullptr) return run.resumes && may_have_lost_its_point(tables, run.producer);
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

}  // namespace

ItemOutcome admission_of(const Tables& tables, Slot partition, const ProducerRun& run,
                         std::int32_t records) {
  const Partition& target = tables.partitions[partition];
  const ItemOutcome checked = tables.producers.check(partition, run, records, target.end());
  if (checked.refusal == api::Refusal::unknown_producer && may_resume(tables, target.ref(), run))
    return {api::Refusal::none, target.end().value};
  return checked;
}

void accept_run(FoldContext& context, Slot partition, const ProducerRun& run,
                const ProducerTable::Accepted& accepted) {
  ProducerTable& producers = context.tables.producers;
  if (producers.full() && producers.find(run.producer) == nullptr)
    forget_producer(context, *producers.longest_idle());
  producers.accept(context.ledger(), partition, run, accepted);
  if (context.level < kLevel2) return;
  for (std::size_t i = 0; i < kProducersDisplacedPerRunMax; ++i) {
    if (producers.sequences_count() <= producers.pairs_max || producers.producer_count() == 1)
      return;
    forget_producer(context, *producers.longest_idle());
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
