#include "tests/sim/transactions/applications.h"

#include <algorithm>

#include "api/groups.h"
#include "tests/sim/transactions/consumer.h"

namespace weir::sim {

namespace {

constexpr std::uint32_t kAccountsPerTeller = 4;
constexpr std::uint32_t kLists = 4;
constexpr Duration kPollWait = 500ms;
constexpr Duration kGroupTimeOut = 3s;
/// No member sends heartbeats, so its session outlasts the run.
constexpr std::int32_t kSessionMs = 1'800'000;
using Freshness = CommittedConsumer::Freshness;
using Balances = std::map<std::uint32_t, std::int64_t>;

/// Some transactions follow each other at once, so that what is late of one can meet the next.
rt::Task<void> rest(Scene& scene) { return scene.pause(0ms, scene.draw_below(2) == 0 ? 1ms : 1s); }

rt::Task<bool> end(Instance instance) {
  const bool committed = co_await instance.producer.end();
  if (committed) ++instance.commits;
  co_return committed;
}

/// Whatever earlier instances have committed lies before the ends that a barrier shows now.
rt::Task<Balances> restore_balances(Instance instance) {
  CommittedConsumer consumer(instance.scene);
  consumer.subscribe(instance.scene.topics.balances);
  std::optional<Cut> cut;
  while (instance.goes_on() && !cut) cut = co_await consumer.take_cut(Freshness::after_barrier);
  Balances balances;
  while (instance.goes_on() && cut && !consumer.has_reached(*cut))
    for (const CommittedPoll& poll : co_await consumer.poll(kPollWait))
      for (const CommittedPoll::Record& record : poll.records) balances[record.key] = record.value;
  co_return balances;
}

/// The lists as a consumer builds them, which holds a producer's appends back until its marker.
class Lists {
 public:
  void take(const CommittedPoll& poll) {
    auto record = poll.records.begin();
    const auto hold_back_before = [&](Offset limit) {
      for (; record != poll.records.end() && record->offset < limit; ++record)
        held_[{poll.at, record->producer}].push_back(*record);
    };
    for (const CommittedPoll::Commit& commit : poll.commits) {
      hold_back_before(commit.offset);
      for (const auto& append : std::exchange(held_[{poll.at, commit.producer}], {}))
        lists_[append.key].push_back(append.name);
    }
    hold_back_before(poll.next);
  }
  Transaction::Read read(std::uint32_t key) { return {key, lists_[key]}; }

 private:
  std::map<std::pair<PartitionRef, ProducerId>, std::vector<CommittedPoll::Record>> held_;
  std::map<std::uint32_t, std::vector<RecordName>> lists_;
};

rt::Task<std::optional<api::MemberId>> join_as_only_member(api::Engine& engine,
                                                           api::JoinRequest request) {
  const MonoTime deadline = engine.loop().now() + kGroupTimeOut;
  const api::JoinAnswer joined = co_await engine.groups().join(request, deadline, nullptr);
  if (!joined.ok()) co_return std::nullopt;
  api::SyncRequest sync;
  sync.from = {request.group, joined.member, request.instance, joined.generation};
  const api::SyncAnswer synced = co_await engine.groups().sync(sync, deadline, nullptr);
  co_return synced.ok() ? std::optional(sync.from) : std::nullopt;
}

/// All instances are the same static member, so each join fences the one before.
rt::Task<api::MemberId> take_place(Instance instance, std::string group) {
  using Joined = std::optional<api::MemberId>;
  Scene& scene = instance.scene;
  Caller caller(scene.cluster, scene.node);
  api::JoinRequest join;
  join.group = std::move(group);
  join.instance = join.protocol_type = "copier";
  join.session_timeout_ms = join.rebalance_timeout_ms = kSessionMs;
  join.protocols.push_back({"all", {}});
  join.group_size_max = 2;
  while (instance.goes_on()) {
    join.new_member = "copier-" + std::to_string(scene.history.now());
    Request<Joined> request = [join](api::Engine& engine) {
      return join_as_only_member(engine, join);
    };
    auto answer =
        co_await caller.call<Joined>(caller.any_broker(), std::move(request), kGroupTimeOut);
    if (answer && *answer) co_return std::move(**answer);
    co_await scene.pause(50ms, 300ms);
  }
  co_return api::MemberId();
}

rt::Task<Offset> stable_offset(Instance instance, CommittedConsumer& consumer, PartitionRef input) {
  while (instance.goes_on()) {
    const std::optional<Cut> cut = co_await consumer.take_cut(Freshness::after_barrier);
    if (!cut) continue;
    const Cut::Partition& partition = cut->partitions.at(input);
    if (!partition.unstable) co_return std::max(partition.copied, Offset(0));
    instance.scene.tally.add(Reached::unstable_offsets);
    co_await instance.scene.pause(100ms, 500ms);
  }
  co_return Offset(0);
}

}  // namespace

rt::Task<void> transfer(Instance instance, std::uint32_t teller) {
  Scene& scene = instance.scene;
  Balances committed = co_await restore_balances(instance);
  while (instance.goes_on()) {
    Balances balances = committed;
    std::int64_t amount = 1 + scene.draw_below(1'000);
    co_await instance.producer.begin();
    std::vector<Write> writes;
    for (int leg = 0; leg < 2; ++leg, amount = -amount) {
      const std::uint32_t account =
          teller * kAccountsPerTeller + scene.draw_below(kAccountsPerTeller);
      writes.push_back({Scene::partition_of(scene.topics.ledger, account), account, amount});
      writes.push_back({Scene::partition_of(scene.topics.balances, account), account,
                        balances[account] += amount});
      if (leg == 1 || scene.draw_below(2) == 0)
        co_await instance.producer.send(std::exchange(writes, {}));
    }
    if (co_await end(instance)) committed = std::move(balances);
    co_await rest(scene);
  }
}

rt::Task<void> append_to_lists(Instance instance) {
  Scene& scene = instance.scene;
  CommittedConsumer consumer(scene);
  consumer.subscribe(scene.topics.lists);
  Lists lists;
  while (instance.goes_on()) {
    co_await instance.producer.begin();
    for (std::uint32_t steps = 1 + scene.draw_below(2); steps > 0; --steps) {
      std::vector<Write> appends(1 + scene.draw_below(3));
      for (Write& append : appends) {
        append.key = scene.draw_below(kLists);
        append.at = Scene::partition_of(scene.topics.lists, append.key);
      }
      co_await instance.producer.send(std::move(appends));
      for (const CommittedPoll& poll : co_await consumer.poll(10ms)) lists.take(poll);
      scene.history.read(instance.producer.transaction(), lists.read(scene.draw_below(kLists)));
    }
    co_await end(instance);
    co_await rest(scene);
  }
}

rt::Task<void> copy(Instance instance, PartitionRef input, Fencing fencing) {
  Scene& scene = instance.scene;
  api::MemberId self{Scene::copiers_of(input), "", std::nullopt, -1};
  if (fencing == Fencing::by_group) self = co_await take_place(instance, self.group);
  CommittedConsumer consumer(scene);
  consumer.seek(input, co_await stable_offset(instance, consumer, input));
  while (instance.goes_on()) {
    const std::vector<CommittedPoll> polls = co_await consumer.poll(kPollWait);
    if (polls.empty()) continue;
    const CommittedPoll& poll = polls.front();
    std::vector<Write> copies;
    copies.reserve(poll.records.size());
    for (const CommittedPoll::Record& record : poll.records)
      copies.push_back(
          {Scene::partition_of(scene.topics.copies, scene.draw_below(Scene::kPartitions)),
           static_cast<std::uint32_t>(input.partition.value), record.offset.value});
    co_await instance.producer.begin();
    const bool offset_first = scene.draw_below(4) == 0;
    if (!offset_first) co_await instance.producer.send(copies);
    co_await instance.producer.send_offset(self, {input, poll.next.value, -1, ""});
    if (offset_first) co_await instance.producer.send(copies);
    if (!co_await end(instance)) consumer.seek(input, poll.asked);
    co_await rest(scene);
  }
}

}  // namespace weir::sim
