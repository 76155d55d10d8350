#include "mirror/reconcile.h"

#include <algorithm>

#include "record/batch_view.h"

namespace weir::mirror {
namespace {

constexpr std::string_view kWaysOut =
    "; delete the topic on the target to copy it anew, or give --append to go on behind them";

bool may_be_same(std::uint64_t topic, std::uint64_t other) {
  return topic == 0 || other == 0 || topic == other;
}

struct Edges {
  Offset source_start;
  Offset target_start;
  Offset target_end;
};

/// Both offsets only rise, so of two accounts the one that is further in both is the newer.
bool takes_over(const Progress& back, const Partition& partition, const Edges& edges) {
  if (!may_be_same(back.source_topic, partition.source_topic) ||
      !may_be_same(back.target_topic, partition.target_topic) || back.end > edges.target_end)
    return false;
  const std::optional<Progress>& own = partition.progress;
  return !own || (back.end >= own->planned_end() && back.position > own->position);
}

void begin_one(Copy& copy, Partition& partition, const Edges& edges,
               const ProgressTable& opposite) {
  std::optional<Progress>& progress = partition.progress;
  if (partition.source_topic != 0 && partition.source_topic == partition.target_topic)
    return copy.stop(partition, "the source and the target are the same cluster");
  if (progress && (!may_be_same(progress->target_topic, partition.target_topic) ||
                   (edges.target_end.value == 0 && progress->end.value > 0))) {
    copy.note("topic " + partition.at.topic + " is new on the target, so it is copied anew");
    progress.reset();
  }
  bool is_new = !progress;
  if (const auto found = opposite.find(partition.at); found != opposite.end()) {
    if (Progress back = found->second.reversed(); takes_over(back, partition, edges)) {
      copy.note("topic " + partition.at.topic +
                " was mirrored in the other direction, so only what was written since is copied");
      progress = std::move(back);
      is_new = true;
    }
  }
  if (!progress && edges.target_start < edges.target_end && !copy.options.append)
    return copy.stop(partition, "the target holds records that this mirror did not write" +
                                    std::string(kWaysOut));
  if (!progress) progress = {.position = edges.source_start, .end = edges.target_end};
  if (!may_be_same(progress->source_topic, partition.source_topic))
    return copy.stop(partition,
                     "the target has a copy of another topic of this name; to copy this one, "
                     "delete the topic on the target");
  progress->source_topic = partition.source_topic;
  progress->target_topic = partition.target_topic;
  if (is_new) copy.mark_unsaved(partition, Offset(0));
  partition.begun = true;
  partition.read = partition.stable_end = progress->position;
}

/// The reading of what the target holds behind the known end of a partition.
struct Scan {
  Partition* partition;
  Offset target_end;
  Offset next;
  /// Up to here everything is as planned. What retention or compaction has removed counts as such.
  Offset as_planned;
  /// The plan has arrived up to here, though perhaps behind the records of somebody else.
  Offset arrived;

  bool is_done() const {
    return next >= target_end || arrived >= partition->progress->planned_end();
  }
  void pass(Offset to) {
    to = std::min(to, target_end);
    if (as_planned == next && to > next)
      arrived = as_planned = std::min(to, partition->progress->planned_end());
    next = std::max(next, to);
  }
  void see(const record::BatchView& batch) {
    if (batch.last_offset() < next || batch.base_offset() >= target_end) return;
    pass(batch.base_offset());
    const Progress& progress = *partition->progress;
    const bool is_ours = batch.has_producer() && batch.producer_id() == progress.author.id;
    if (is_ours && batch.base_sequence() == progress.author.sequence_at(batch.base_offset()))
      return pass(batch.last_offset().next());
    if (is_ours && batch.base_sequence() == progress.author.sequence_at(arrived))
      arrived = std::min(Offset(arrived.value + batch.record_count()), progress.planned_end());
    next = batch.last_offset().next();
  }
};

void conclude(Copy& copy, const Scan& scan) {
  Partition& partition = *scan.partition;
  Progress& progress = *partition.progress;
  const Offset position = progress.position;
  progress.confirm(scan.as_planned);
  copy.mark_unsaved(partition, progress.end);
  if (progress.end < scan.target_end && (!copy.options.append || partition.reconciled)) {
    copy.stop(partition, "somebody else has written records to the target, from offset " +
                             std::to_string(progress.end.value) + " on" + std::string(kWaysOut));
  } else if (progress.end < scan.target_end) {
    progress.confirm(scan.arrived);
    progress.map.cut(scan.as_planned);
    progress.end = scan.target_end;
    progress.author = {};
  }
  partition.reconciled = true;
  if (partition.stopped || progress.position != position) copy.rewind(partition);
}

/// Reads on in each scan, and returns those that can go on.
rt::Task<std::vector<Scan>> advance(Copy& copy, std::vector<Scan> scans) {
  std::vector<client::FetchFrom> places;
  std::vector<Partition*> partitions;
  for (const Scan& scan : scans) {
    places.push_back({scan.partition->at, scan.next});
    partitions.push_back(scan.partition);
  }
  const auto found =
      co_await client::fetch_from(copy.target.cluster, std::move(places), {.wait = kIdleWait});
  const auto starts = co_await copy.edges(copy.target, partitions, client::Edge::start);
  std::vector<Scan> left;
  bool moved = false;
  for (std::size_t i = 0; i < scans.size(); ++i) {
    Scan scan = scans[i];
    if (found[i]) {
      record::BatchIterator batches(found[i]->batches.view());
      for (auto batch = batches.next(); batch && *batch; batch = batches.next()) scan.see(**batch);
    } else if (starts[i] > scan.next) {
      scan.pass(*starts[i]);
    } else {
      copy.suffer(*scan.partition, copy.target, found[i].error());
      copy.rewind(*scan.partition);
      continue;
    }
    moved |= scan.next != scans[i].next;
    left.push_back(scan);
  }
  if (moved || left.empty()) co_return left;
  for (const Scan& scan : left) copy.rewind(*scan.partition);
  copy.hold_up(copy.target.does_not_serve(left.front().partition->at, left.front().next));
  co_return std::vector<Scan>();
}

/// A new leader may tell an old end for a moment.
void doubt(Copy& copy, Partition& partition, Offset target_end) {
  const std::string what = "ends at offset " + std::to_string(target_end.value) +
                           ", but has confirmed records up to " +
                           std::to_string(partition.progress->end.value);
  copy.rewind(partition);
  if (!partition.doubted_since) partition.doubted_since = copy.loop().now();
  if (copy.loop().now() - *partition.doubted_since >= kDoubtMax)
    return copy.stop(partition, "the target " + what + "; delete the topic there to copy it anew");
  const Error error{ErrorCode::unavailable, client::to_string(partition.at) + " " + what};
  copy.hold_up(copy.target.blame(error).error());
}

}  // namespace

rt::Task<void> begin(Copy& copy, std::vector<Partition*> partitions,
                     const ProgressTable& opposite) {
  const auto firsts = co_await copy.edges(copy.source, partitions, client::Edge::start);
  const auto starts = co_await copy.edges(copy.target, partitions, client::Edge::start);
  const auto ends = co_await copy.edges(copy.target, partitions, client::Edge::end);
  for (std::size_t i = 0; i < partitions.size(); ++i)
    if (firsts[i] && starts[i] && ends[i])
      begin_one(copy, *partitions[i], {*firsts[i], *starts[i], *ends[i]}, opposite);
}

rt::Task<void> reconcile(Copy& copy, std::vector<Partition*> partitions) {
  const auto ends = co_await copy.edges(copy.target, partitions, client::Edge::end);
  std::vector<Scan> scans;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    Partition& partition = *partitions[i];
    const Offset end = partition.progress->end;
    if (!ends[i])
      copy.rewind(partition);
    else if (*ends[i] < end)
      doubt(copy, partition, *ends[i]);
    else if (*ends[i] == end)
      partition.reconciled = true;
    else
      scans.push_back({&partition, *ends[i], end, end, end});
    if (ends[i] >= end) partition.doubted_since.reset();
  }
  for (;;) {
    std::vector<Scan> open;
    for (const Scan& scan : scans) {
      if (scan.is_done())
        conclude(copy, scan);
      else
        open.push_back(scan);
    }
    if (open.empty()) co_return;
    scans = co_await advance(copy, std::move(open));
  }
}

}  // namespace weir::mirror
