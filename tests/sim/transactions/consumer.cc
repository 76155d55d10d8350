#include "tests/sim/transactions/consumer.h"

#include <algorithm>

#include "api/offsets.h"
#include "tests/sim/transactions/records.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 2s;
using Fetched = std::vector<api::FetchedPartition>;
using Freshness = CommittedConsumer::Freshness;

rt::Task<Result<Cut>> look(api::Engine& engine, std::vector<PartitionRef> partitions,
                           TopicId ledger, Freshness freshness) {
  if (freshness == Freshness::after_barrier)
    WEIR_CO_TRY(co_await engine.barrier(engine.loop().now() + kTimeOut));
  Cut cut;
  for (const PartitionRef& at : partitions) {
    const std::optional<api::PartitionInfo> info = engine.catalog().partition(at);
    if (!info) co_return fail(ErrorCode::unavailable, "the broker does not know the topic yet");
    Cut::Partition& partition = cut.partitions[at] = {info->end, info->last_stable};
    if (at.topic != ledger) continue;
    const api::OffsetsQuery query{Scene::copiers_of(at), std::nullopt, -1, std::vector{at}};
    for (const api::CommittedOffset& found : engine.offsets().read_offsets(query).offsets) {
      partition.copied = Offset(found.offset);
      partition.unstable = found.unstable;
    }
  }
  co_return cut;
}

}  // namespace

void CommittedConsumer::subscribe(TopicId topic) {
  for (std::uint32_t i = 0; i < Scene::kPartitions; ++i)
    seek(Scene::partition_of(topic, i), Offset(0));
}

void CommittedConsumer::stay_with(std::size_t broker) {
  broker_ = broker;
  stays_ = true;
}

bool CommittedConsumer::has_reached(const Cut& cut) const {
  return std::ranges::all_of(
      positions_, [&](const auto& at) { return at.second >= cut.partitions.at(at.first).end; });
}

rt::Task<void> CommittedConsumer::turn_elsewhere() {
  if (!stays_) broker_ = caller_.any_broker();
  return scene_.pause(50ms, 300ms);
}

std::optional<CommittedPoll> CommittedConsumer::take(const api::FetchItem& item,
                                                     const api::FetchedPartition& answer) {
  if (answer.failure && !answer.failure->is(ErrorCode::corrupt)) return std::nullopt;
  const auto where = [&] { return History::name_of(item.at, item.offset) + ": "; };
  if (answer.refusal != api::Refusal::none) {
    scene_.report(Violation::stale_refusal, where() + std::string(to_string(answer.refusal)));
    return std::nullopt;
  }
  Result<CommittedPoll> poll = answer.failure ? std::unexpected(*answer.failure)
                                              : consume(item.at, item.offset, answer, scene_.tally);
  if (!poll) {
    scene_.report(Violation::corrupt, where() + describe(poll.error()));
    return std::nullopt;
  }
  scene_.history.polled(*poll);
  return std::move(*poll);
}

rt::Task<std::vector<CommittedPoll>> CommittedConsumer::poll(Duration wait) {
  if (!stays_ && scene_.draw_below(10) == 0) broker_ = caller_.any_broker();
  std::vector<api::FetchItem> items;
  items.reserve(positions_.size());
  for (const auto& [at, position] : positions_)
    items.push_back({at, position, pick<std::uint32_t>(caller_.random(), {300, 3'000, 30'000})});
  Request<Fetched> request = [items, wait](api::Engine& engine) {
    return engine.fetch(items,
                        {.bytes_max = 60'000,
                         .isolation = api::Isolation::read_committed,
                         .deadline = engine.loop().now() + wait},
                        nullptr);
  };
  const auto answers = co_await caller_.call<Fetched>(broker_, std::move(request), wait + kTimeOut);
  std::vector<CommittedPoll> polls;
  bool failed = !answers;
  for (std::size_t i = 0; answers && i < items.size(); ++i) {
    std::optional<CommittedPoll> poll = take(items[i], (*answers)[i]);
    failed = failed || !poll;
    if (!poll || poll->next == poll->asked) continue;
    positions_[poll->at] = poll->next;
    polls.push_back(std::move(*poll));
  }
  if (failed) co_await turn_elsewhere();
  co_return polls;
}

rt::Task<std::optional<Cut>> CommittedConsumer::take_cut(Freshness freshness) {
  const std::uint64_t after = freshness == Freshness::after_barrier ? scene_.history.now() : 0;
  Request<Result<Cut>> request = [partitions = scene_.partitions(), ledger = scene_.topics.ledger,
                                  freshness](api::Engine& engine) {
    return look(engine, partitions, ledger, freshness);
  };
  auto answer = co_await caller_.call<Result<Cut>>(broker_, std::move(request), kTimeOut);
  if (!answer || !*answer) {
    co_await turn_elsewhere();
    co_return std::nullopt;
  }
  (*answer)->after = after;
  scene_.history.cut(**answer);
  co_return std::move(**answer);
}

}  // namespace weir::sim
