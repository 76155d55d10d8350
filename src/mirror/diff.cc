#include "mirror/diff.h"

#include <algorithm>
#include <deque>
#include <list>

#include "client/kafka_error.h"
#include "client/record_cursor.h"
#include "mirror/mistakes.h"
#include "mirror/side.h"

namespace weir::mirror {
namespace {

/// One side of a partition that is being compared.
struct Stream {
  Offset next;
  std::optional<client::RecordCursor> cursor = {};
  /// Once waiting has ended, the side is read up to the end that it had then.
  std::optional<Offset> horizon = {};

  bool is_finished() const { return horizon && next >= *horizon; }
};

struct Planned {
  client::TopicPartition at;
  ComparisonRules rules;
};

struct Job {
  Planned planned;
  Comparison comparison;
  std::array<Stream, 2> streams;
  bool done = false;

  bool has_read_all() const {
    return streams[kA].next >= planned.rules.ends[kA] && streams[kB].next >= planned.rules.ends[kB];
  }
};

class Diff {
 public:
  Diff(ClusterPair clusters, DiffOptions options, DiffObserver& observer)
      : sides_{Side{clusters.source, kSource}, Side{clusters.target, kTarget}},
        loop_(clusters.source.loop()),
        options_(std::move(options)),
        observer_(observer) {}

  rt::Task<Result<DiffSummary>> run();

 private:
  rt::Task<Result<void>> plan();
  Result<void> check_topics(const std::array<TopicShapes, 2>& shapes) const;
  rt::Task<Result<void>> measure(std::size_t side, client::Edge edge);
  /// Waits after a passing fault, or returns the error with which to give up.
  rt::Task<Result<void>> bear(Error error);
  void start_jobs();
  rt::Task<void> fetch(std::size_t side);
  rt::Task<void> skip_deleted(std::size_t side, Job& job);
  Result<void> advance(Job& job);
  void finish(Job& job);
  void hold_up(const Error& error) {
    if (!trouble_ || client::is_retriable(*trouble_)) trouble_ = error;
  }

  std::array<Side, 2> sides_;
  rt::Loop& loop_;
  DiffOptions options_;
  DiffObserver& observer_;
  std::deque<Planned> planned_;
  std::list<Job> jobs_;
  std::size_t waiting_ = 0;
  MonoTime caught_up_at_;
  bool moved_ = true;
  std::optional<Error> trouble_;
  std::optional<MonoTime> held_up_since_;
  DiffSummary summary_;
};

rt::Task<Result<DiffSummary>> Diff::run() {
  for (Result<void> planned = co_await plan(); !planned; planned = co_await plan())
    WEIR_CO_TRY(co_await bear(planned.error()));
  caught_up_at_ = loop_.now();
  for (start_jobs(); !jobs_.empty(); start_jobs()) {
    const MonoTime until = loop_.now() + kBusyWait;
    moved_ = false;
    rt::Scope scope(loop_);
    for (const std::size_t side : {kA, kB}) scope.spawn(fetch(side));
    co_await scope.join();
    for (Job& job : jobs_) WEIR_CO_TRY(advance(job));
    moved_ |= jobs_.remove_if([](const Job& job) { return job.done; }) > 0;
    // Only the first partition of a fetch may exceed the limits of size.
    if (!jobs_.empty()) jobs_.splice(jobs_.end(), jobs_, jobs_.begin());
    observer_.report(summary_);
    if (!trouble_) held_up_since_.reset();
    if (trouble_) WEIR_CO_TRY(co_await bear(*std::exchange(trouble_, std::nullopt)));
    if (!moved_) co_await rt::sleep_until(loop_, until);
  }
  co_return summary_;
}

rt::Task<Result<void>> Diff::bear(Error error) {
  if (!held_up_since_) held_up_since_ = loop_.now();
  if (client::is_retriable(error) &&
      (!options_.patience || loop_.now() - *held_up_since_ < *options_.patience) &&
      co_await sides_[kA].cluster.pause(3, MonoTime::max()))
    co_return Result<void>();
  co_return std::unexpected(std::move(error));
}

Result<void> Diff::check_topics(const std::array<TopicShapes, 2>& shapes) const {
  if (const auto shared = shared_topic(shapes[kA], shapes[kB], options_.topics);
      shared && !options_.restored_copy)
    return fail(ErrorCode::invalid_argument,
                "both addresses seem to lead to the same cluster, because topic " + *shared +
                    " has the same id on both sides; if one was restored from a backup of the "
                    "other, give --restored-copy");
  TopicShapes either = shapes[kA];
  either.insert(shapes[kB].begin(), shapes[kB].end());
  if (const auto missing = missing_topic(either, options_.topics))
    return fail(ErrorCode::not_found, "neither cluster has a " + *missing);
  return {};
}

rt::Task<Result<void>> Diff::plan() {
  std::map<std::string, std::array<std::int32_t, 2>> topics;
  std::array<TopicShapes, 2> shapes;
  for (const std::size_t side : {kA, kB}) {
    Result<TopicShapes> found = co_await sides_[side].topics(options_.topics);
    if (!found) co_return std::unexpected(found.error());
    shapes[side] = std::move(*found);
    for (const auto& [name, shape] : shapes[side])
      if (options_.topics.has_topic(name)) topics[name][side] = shape.partitions;
  }
  WEIR_CO_TRY(co_await check_brokers_differ(sides_[kA], sides_[kB]));
  WEIR_CO_TRY(check_topics(shapes));
  std::vector<std::string> common;
  for (const auto& [name, partitions] : topics)
    if (std::ranges::min(partitions) > 0) common.push_back(name);
  std::vector<bool> compacted(common.size());
  for (const Side& side : sides_) {
    const auto configs = co_await side.configs(common);
    if (!configs) co_return std::unexpected(configs.error());
    for (std::size_t i = 0; i < common.size(); ++i)
      if ((*configs)[i] && value_of(*(*configs)[i], "cleanup.policy").contains("compact"))
        compacted[i] = true;
  }
  planned_.clear();
  for (std::size_t i = 0; i < common.size(); ++i)
    for (std::int32_t index = 0; index < std::ranges::min(topics[common[i]]); ++index)
      planned_.push_back({{common[i], PartitionIndex(index)},
                          {options_.timestamps, options_.order, compacted[i]}});
  for (const client::Edge edge : {client::Edge::start, client::Edge::stable_end})
    for (const std::size_t side : {kA, kB}) WEIR_CO_TRY(co_await measure(side, edge));
  for (const auto& [name, partitions] : topics)
    if (partitions[kA] != partitions[kB]) observer_.topic_differs(name, partitions);
  summary_.topics = common.size();
  held_up_since_.reset();
  co_return Result<void>();
}

rt::Task<Result<void>> Diff::measure(std::size_t side, client::Edge edge) {
  std::vector<client::TopicPartition> all;
  all.reserve(planned_.size());
  for (const Planned& each : planned_) all.push_back(each.at);
  const auto found = co_await client::list_edges(sides_[side].cluster, std::move(all), edge);
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (!found[i]) co_return sides_[side].blame(planned_[i].at, found[i].error());
    ComparisonRules& rules = planned_[i].rules;
    (edge == client::Edge::start ? rules.starts : rules.ends)[side] = *found[i];
  }
  co_return Result<void>();
}

void Diff::start_jobs() {
  for (; jobs_.size() < kComparedTogetherMax && !planned_.empty(); planned_.pop_front()) {
    const Planned& planned = planned_.front();
    const auto& starts = planned.rules.starts;
    auto report = std::bind_front(&DiffObserver::record_differs, &observer_, planned.at);
    jobs_.push_back({planned,
                     Comparison(planned.rules, std::move(report)),
                     {Stream{starts[kA]}, Stream{starts[kB]}}});
    if (!jobs_.back().has_read_all()) continue;
    jobs_.pop_back();
    ++summary_.partitions;
  }
}

rt::Task<void> Diff::fetch(std::size_t side) {
  const bool waiting_has_ended = loop_.now() - caught_up_at_ >= options_.wait;
  std::vector<Job*> asked;
  std::vector<client::FetchFrom> places;
  for (Job& job : jobs_) {
    if (job.streams[side].cursor || job.streams[side].is_finished()) continue;
    asked.push_back(&job);
    places.push_back({job.planned.at, job.streams[side].next});
  }
  auto found = co_await client::fetch_from(
      sides_[side].cluster, std::move(places),
      {.wait = kBusyWait, .partition_bytes_max = kComparedFetchBytes, .read_committed = true});
  const Job* starved = nullptr;
  bool came = false;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    Job& job = *asked[i];
    if (!found[i] && client::is(found[i].error().code, client::KafkaError::offset_out_of_range)) {
      co_await skip_deleted(side, job);
    } else if (!found[i]) {
      hold_up(sides_[side].blame(job.planned.at, found[i].error()).error());
    } else {
      Stream& stream = job.streams[side];
      if (waiting_has_ended && !stream.horizon && found[i]->high_watermark.value >= 0)
        stream.horizon = std::max(found[i]->high_watermark, job.planned.rules.ends[side]);
      if (found[i]->next == found[i]->from) {
        if (stream.next < stream.horizon.value_or(job.planned.rules.ends[side])) starved = &job;
        continue;
      }
      // A slice would keep the whole answer in memory.
      found[i]->batches = SharedBytes::copy_of(found[i]->batches.view());
      stream.cursor.emplace(std::move(*found[i]));
      moved_ = came = true;
    }
  }
  if (starved && !came)
    hold_up(sides_[side].does_not_serve(starved->planned.at, starved->streams[side].next));
}

/// Retention has overtaken the comparison, which goes on at the new start of that side.
rt::Task<void> Diff::skip_deleted(std::size_t side, Job& job) {
  const client::TopicPartition& at = job.planned.at;
  const auto start = co_await client::list_edges(sides_[side].cluster, {at}, client::Edge::start);
  if (!start.front()) co_return hold_up(sides_[side].blame(at, start.front().error()).error());
  Stream& stream = job.streams[side];
  if (*start.front() <= stream.next)
    co_return hold_up(sides_[side].does_not_serve(at, stream.next));
  job.comparison.skip(side, *start.front());
  stream.next = *start.front();
}

Result<void> Diff::advance(Job& job) {
  Comparison& comparison = job.comparison;
  const std::size_t others = waiting_ - comparison.waiting();
  // Each partition may use what the others leave, and at least its share.
  const std::size_t room = std::max(options_.window - std::min(others, options_.window),
                                    options_.window / kComparedTogetherMax);
  for (;;) {
    const auto can_read = [&](std::size_t side) {
      return job.streams[side].cursor && !job.streams[side].is_finished() &&
             (comparison.wants(side) || job.streams[1 - side].is_finished());
    };
    if (job.has_read_all() && !comparison.has_open_questions()) break;
    if (job.streams[kA].is_finished() && job.streams[kB].is_finished()) break;
    if (!can_read(kA) && !can_read(kB)) {
      waiting_ = others + comparison.waiting();
      return {};
    }
    const std::size_t side = can_read(kA) ? kA : kB;
    Stream& stream = job.streams[side];
    const Result<std::optional<record::RecordView>> record = stream.cursor->next();
    if (!record) return sides_[side].blame(record.error());
    if (!*record) {
      stream.next = std::max(stream.next, stream.cursor->fetched().next);
      stream.cursor.reset();
    } else if ((*record)->offset >= stream.next) {
      stream.next = (*record)->offset.next();
      ++summary_.records_read;
      if (comparison.add(side, Digest::of(**record))) caught_up_at_ = loop_.now();
    }
    while (comparison.waiting() > room) {
      comparison.give_up_one({job.streams[kA].is_finished(), job.streams[kB].is_finished()});
      summary_.overflowed = true;
    }
  }
  waiting_ = others;
  finish(job);
  return {};
}

void Diff::finish(Job& job) {
  while (job.comparison.waiting() > 0) job.comparison.give_up_one({true, true});
  summary_.counts.equal += job.comparison.counts().equal;
  summary_.counts.compacted += job.comparison.counts().compacted;
  for (const std::size_t side : {kA, kB}) {
    const std::uint64_t deleted = job.comparison.counts().deleted[side];
    summary_.counts.deleted[side] += deleted;
    if (deleted > 0) observer_.records_deleted(job.planned.at, side, deleted);
  }
  ++summary_.partitions;
  job.done = true;
}

}  // namespace

rt::Task<Result<DiffSummary>> run_diff(ClusterPair clusters, DiffOptions options,
                                       DiffObserver& observer) {
  Diff diff(clusters, std::move(options), observer);
  co_return co_await diff.run();
}

}  // namespace weir::mirror
