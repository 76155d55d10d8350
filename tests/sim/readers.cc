#include "tests/sim/readers.h"

#include <algorithm>

#include "base/narrow.h"
#include "tests/sim/gateway/nats_cluster.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 4s;
constexpr int kEmptyAnswersMax = 2;
constexpr Duration kPause = 100ms;
using Fetched = std::vector<api::FetchedPartition>;

Request<Fetched> fetch_request(std::vector<api::FetchItem> items, api::FetchOptions options,
                               Duration wait) {
  return [items = std::move(items), options, wait](api::Engine& engine) mutable {
    options.deadline = engine.loop().now() + wait;
    return engine.fetch(std::move(items), options, nullptr);
  };
}

/// Tells the checker of one answer. Returns the offset behind it, or -1.
Offset report_poll(Caller& caller, Checker::Poll poll, const api::FetchedPartition& answer) {
  Checker& checker = caller.cluster().checker();
  std::string why;
  poll.next = poll.asked;
  poll.now_ms = caller.loop().wall_now().value;
  if (!read_batches(answer.records, poll.records, poll.next, why)) {
    checker.report(Violation::altered, poll.reader + ": " + why);
    return Offset(-1);
  }
  checker.polled(poll);
  for (const SeenBatch& batch : batches_of(answer.records))
    checker.batch_seen(poll.at, batch, poll.reader);
  return poll.next;
}

void tell_failure(Checker& checker, const std::string& reader, PartitionRef at, Offset asked,
                  const Error& failure) {
  if (failure.is(ErrorCode::corrupt))
    checker.report(Violation::corrupt, reader + ": offset " + std::to_string(asked.value) + " of " +
                                           at.topic.hex() + ": " + describe(failure));
}

/// A gateway tells the end as the stream's leader does, and cannot know that this one is cut off.
bool may_be_stale(Cluster& cluster, const Topics& topics, PartitionRef at, MonoTime since) {
  if (!cluster.has_gateways()) return false;
  const auto topic = std::ranges::find(topics.all, at.topic, &KnownTopic::id);
  return cluster.nats()->was_cut_off(partition_stream(topic->name, at.partition.value), since);
}

/// The time of a batch's first record leads to that record, or to an earlier one.
rt::Task<void> find_by_time(Caller& caller, std::size_t broker, PartitionRef at, SeenBatch batch) {
  using Answers = std::vector<api::TimestampAnswer>;
  Request<Answers> request = [at, batch](api::Engine& engine) {
    return engine.find_timestamps({{at, batch.base_timestamp_ms}}, engine.loop().now() + kTimeOut);
  };
  auto answer = co_await caller.call<Answers>(broker, std::move(request), kTimeOut);
  Checker& checker = caller.cluster().checker();
  if (!answer || !answer->front().ok() || batch.base < checker.known(at).start_max) co_return;
  const Offset found = answer->front().offset;
  if (found.value < 0 || found > batch.base)
    checker.report(Violation::wrong_time, at.topic.hex() + ": the time of offset " +
                                              std::to_string(batch.base.value) + " leads to " +
                                              std::to_string(found.value));
}

}  // namespace

Reader::Items Reader::choose_items() {
  rt::Random& random = caller_.random();
  std::vector<PartitionRef> live = topics_.live_partitions();
  Items items;
  for (const PartitionRef& at : live) {
    if (random.below(3) == 0) continue;
    auto bytes = narrow<std::uint32_t>(200 + random.below(20'000));
    items.push_back({at, positions_.try_emplace(at, Offset(0)).first->second, bytes});
  }
  return items;
}

void Reader::wander() {
  rt::Random& random = caller_.random();
  if (random.below(10) == 0) broker_ = caller_.any_broker();
  if (random.below(60) != 0) return;
  auto up_to = [&random](std::int64_t most) {
    return static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(most) + 1));
  };
  for (auto& [at, position] : positions_) {
    position = Offset(up_to(position.value));
    if (!caller_.cluster().has_gateways()) continue;
    // A stream may begin at a huge offset, and a gateway reads each of these places in its own way.
    const auto [start, end] = caller_.cluster().checker().known(at);
    const Offset middle(start.value + up_to(std::max(start, end).value - start.value));
    position = pick(random, {position, start, middle, middle, end});
  }
}

rt::Task<void> Reader::run() {
  while (!finishing_) {
    wander();
    co_await poll();
    co_await caller_.rest();
  }
  done_ = true;
}

rt::Task<void> Reader::poll() {
  Checker& checker = caller_.cluster().checker();
  rt::Random& random = caller_.random();
  Items items = choose_items();
  std::vector<Checker::Known> before;
  for (const api::FetchItem& item : items) before.push_back(checker.known(item.at));
  if (items.empty()) {
    co_await rt::sleep_for(caller_.loop(), kPause);
    co_return;
  }
  api::FetchOptions options;
  options.bytes_min = random.below(4) == 0 ? 1 : narrow<std::uint32_t>(random.below(3'000));
  options.bytes_max = narrow<std::uint32_t>(1'000 + random.below(60'000));
  Duration wait = Duration(1ms) * static_cast<std::int64_t>(random.below(800));
  auto answers =
      co_await caller_.call<Fetched>(broker_, fetch_request(items, options, wait), wait + kTimeOut);
  if (!answers) {
    broker_ = caller_.any_broker();
    co_await rt::sleep_for(caller_.loop(), kPause);
    co_return;
  }
  std::string who = name_ + " on b" + std::to_string(broker_ + 1);
  for (std::size_t i = 0; i < items.size(); ++i) {
    api::FetchedPartition& answer = (*answers)[i];
    const api::FetchItem& item = items[i];
    if (!topics_.is_live(item.at.topic)) continue;
    // Elsewhere the checker would call it a hole.
    CanaryAnswers& answers_of_canary = caller_.cluster().answers();
    if (answers_of_canary.canary() != Canary::value_dropped || checker.may_be_compacted(item.at))
      answers_of_canary.spoil(answer);
    answers_of_canary.remember(item.at, answer);
    if (answer.failure) {
      tell_failure(checker, who, item.at, item.offset, *answer.failure);
    } else if (answer.refusal == api::Refusal::offset_out_of_range) {
      checker.refused_range(item.at, item.offset, before[i], who);
      positions_[item.at] = answer.info.start;
    } else if (answer.refusal != api::Refusal::none) {
      checker.refused_topic(item.at, who);
    } else {
      Offset next = report_poll(
          caller_, {.reader = who, .at = item.at, .asked = item.offset, .records = {}}, answer);
      if (next.value >= 0) positions_[item.at] = next;
    }
  }
}

rt::Task<BrokerView> view_after_barrier(api::Engine& engine, PartitionRef at, Duration time_out) {
  BrokerView view;
  std::vector<api::NamedTopic> about(1, {"", at.topic, {at.partition.value}});
  view.proved = co_await engine.barrier(engine.loop().now() + time_out, std::move(about));
  view.topic_known = engine.catalog().topic(at.topic) != nullptr;
  view.partition = engine.catalog().partition(at);
  for (const api::BrokerInfo& broker : engine.catalog().brokers())
    view.brokers.push_back(broker.node_id);
  view.folded = engine.folded();
  co_return view;
}

rt::Task<void> Auditor::check_partition_end() {
  Checker& checker = caller_.cluster().checker();
  std::vector<PartitionRef> live = topics_.live_partitions();
  if (live.empty()) co_return;
  PartitionRef at = live[caller_.random().below(live.size())];
  Checker::Known before = checker.known(at);
  std::size_t broker = caller_.any_broker();
  const MonoTime sent = caller_.cluster().world().now();
  Request<BrokerView> request = [at](api::Engine& engine) {
    return view_after_barrier(engine, at, kTimeOut);
  };
  auto answer = co_await caller_.call<BrokerView>(broker, std::move(request), kTimeOut);
  if (!answer || !answer->proved) co_return;
  std::string who = "auditor on b" + std::to_string(broker + 1);
  if (!answer->partition)
    checker.refused_topic(at, who);
  else if (topics_.is_live(at.topic) && !may_be_stale(caller_.cluster(), topics_, at, sent))
    checker.answered_end(at, answer->partition->end, before, who);
}

rt::Task<void> Auditor::run() {
  while (!finishing_) {
    co_await check_partition_end();
    co_await caller_.rest();
    auto pause = Duration(1ms) * static_cast<std::int64_t>(caller_.random().below(200));
    co_await rt::sleep_for(caller_.loop(), pause);
  }
  done_ = true;
}

rt::Task<Result<void>> read_all(Caller& caller, std::size_t broker, PartitionRef at) {
  Checker& checker = caller.cluster().checker();
  Request<BrokerView> ask_view = [at](api::Engine& engine) {
    return view_after_barrier(engine, at, kTimeOut);
  };
  auto where = co_await caller.call<BrokerView>(broker, std::move(ask_view), kTimeOut);
  if (!where) co_return std::unexpected(where.error());
  if (!where->proved) co_return where->proved;
  std::string who = "final reader on b" + std::to_string(broker + 1);
  if (!where->partition) {
    checker.refused_topic(at, who);
    co_return Result<void>();
  }
  Offset position = where->partition->start;
  Offset end = where->partition->end;
  checker.final_reading_begins(at);
  api::FetchOptions options;
  options.bytes_max = 1u << 20;
  int empty_answers = 0;
  while (position < end) {
    auto answers = co_await caller.call<Fetched>(
        broker, fetch_request({{at, position, 1u << 18}}, options, 0ms), kTimeOut);
    if (!answers) co_return std::unexpected(answers.error());
    api::FetchedPartition& answer = answers->front();
    if (answer.failure) {
      tell_failure(checker, who, at, position, *answer.failure);
      if (answer.failure->is(ErrorCode::corrupt)) co_return Result<void>();
      co_return std::unexpected(*answer.failure);
    }
    if (answer.refusal != api::Refusal::none) {
      checker.report(Violation::stale_refusal,
                     who + ": " + std::string(api::to_string(answer.refusal)));
      co_return Result<void>();
    }
    // An answer is empty when memory is short just then, which may not last.
    empty_answers = answer.records.empty() ? empty_answers + 1 : 0;
    if (empty_answers > 0 && empty_answers <= kEmptyAnswersMax) continue;
    if (answer.records.empty() && caller.cluster().has_gateways()) {
      // The end may have jumped; the checker knows where that is allowed.
      checker.polled({.reader = who, .at = at, .asked = position, .records = {}, .next = end});
      break;
    }
    caller.cluster().answers().spoil_final(at, position, answer);
    Offset next = report_poll(
        caller, {.reader = who, .at = at, .asked = position, .records = {}, .final = true}, answer);
    if (next <= position) {
      checker.report(
          Violation::skipping_poll,
          who + ": nothing at offset " + std::to_string(position.value) + " before the end");
      co_return Result<void>();
    }
    if (!checker.may_be_compacted(at))
      co_await find_by_time(caller, broker, at, batches_of(answer.records).back());
    position = next;
  }
  checker.ended(at, where->partition->start, end, where->partition->compacted_to);
  co_return Result<void>();
}

}  // namespace weir::sim
