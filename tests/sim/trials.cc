#include "tests/sim/trials.h"

#include <limits>

#include "base/endian.h"
#include "base/narrow.h"
#include "engine/limits.h"
#include "rt/sim/disk.h"
#include "state/limits.h"
#include "tests/sim/admin.h"
#include "tests/sim/batches.h"
#include "tests/sim/limits.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 30s;
/// A broker that offers a large command for ever costs much for every second that it is waited for.
constexpr Duration kLargeTimeOut = 5s;
/// What a topic may write before the disk is full, and by when its deletion must have made room.
constexpr std::uint64_t kRoomBytes = kDiskReserveBytes / 3;
constexpr Duration kFreeingMax = 10min;
constexpr int kFillingLooks = 10;
/// A broker avoids a peer that has failed for up to a minute, and so does its mesh.
constexpr Duration kTeamworkMax = 3min;
/// The load is high in some rounds of a tide. The beat needs the others to forget that.
constexpr int kRoundsPerTide = 60;
constexpr int kHighRounds = 8;

/// The first broker's answer, or a failure in its place.
template <class Answer>
rt::Task<Answer> ask(Caller& caller, Request<Answer> request) {
  auto answer = co_await caller.call<Answer>(0, std::move(request), kTimeOut * 2);
  if (answer) co_return std::move(*answer);
  Answer failed;
  failed.failure = answer.error();
  co_return failed;
}

template <class Answer>
rt::Task<Answer> first_of(rt::Task<std::vector<Answer>> answers) {
  co_return (co_await std::move(answers)).front();
}

MonoTime deadline_at(api::Engine& engine) { return engine.loop().now() + kTimeOut; }

std::vector<Incarnation> incarnations_of(Cluster& cluster) {
  std::vector<Incarnation> all;
  for (std::size_t i = 0; i < cluster.size(); ++i)
    if (engine::ClusterEngine* engine = cluster.serving(i))
      all.push_back(engine->proposer().incarnation());
  return all;
}

/// Returns what kind of outage it is.
std::string begin_outage(Cluster& cluster, rt::Random& random) {
  Weather& weather = cluster.weather();
  switch (random.below(cluster.options().backend == Backend::s3 ? 6 : 2)) {
    case 0: weather.down = true; return "refused requests";
    case 1: weather.full = true; return "refused writes";
    default:
      weather.proxy = pick(random, {Proxy::not_found, Proxy::not_found, Proxy::too_many});
      weather.proxy_ppm = kAlways;
      return weather.proxy == Proxy::not_found ? "404 from a proxy" : "429 from a proxy";
  }
}

rt::Task<bool> proves_tail(Caller& caller) {
  Request<Result<void>> request = [](auto& engine) {
    return engine.barrier(engine.loop().now() + 1s);
  };
  const auto answer = co_await caller.call<Result<void>>(0, std::move(request), kTimeOut);
  co_return answer && *answer;
}

/// Becomes the only member of a group.
rt::Task<api::MemberId> join_alone(Caller& caller, Duration session) {
  api::JoinRequest join;
  join.group = join.new_member = join.protocol_type = "steady";
  join.session_timeout_ms = join.rebalance_timeout_ms = static_cast<std::int32_t>(session / 1ms);
  join.protocols.emplace_back().name = "steady";
  join.group_size_max = 1;
  const auto joined = co_await ask<api::JoinAnswer>(caller, [join](auto& engine) {
    return engine.groups().join(join, deadline_at(engine), nullptr);
  });
  api::SyncRequest sync;
  sync.from = {join.group, joined.member, std::nullopt, joined.generation};
  const auto synced = co_await ask<api::SyncAnswer>(caller, [sync](auto& engine) {
    return engine.groups().sync(sync, deadline_at(engine), nullptr);
  });
  if (!synced.ok())
    caller.cluster().checker().report(Violation::stuck, "a group did not form in fair weather");
  co_return sync.from;
}

/// Sends heartbeats for so long. False if one was refused.
rt::Task<bool> stays_member(Caller& caller, api::MemberId member, Duration time) {
  bool stays = true;
  for (const MonoTime end = caller.loop().now() + time; caller.loop().now() < end;) {
    const auto beat = co_await ask<api::Outcome>(caller, [member](auto& engine) {
      return engine.groups().heartbeat(member, engine.loop().now() + 1s);
    });
    stays = stays && beat.refusal == api::Refusal::none;
    co_await rt::sleep_for(caller.loop(), 1s);
  }
  co_return stays;
}

rt::Task<api::ProduceOutcome> produce(Caller& caller, api::ProduceItem item) {
  return ask<api::ProduceOutcome>(caller, [item = std::move(item)](auto& engine) {
    return first_of(engine.produce({item}, deadline_at(engine)));
  });
}

/// Assignments that do not compress, from somebody who is no member.
rt::Task<std::optional<Error>> send_assignments(Caller& caller, std::size_t bytes) {
  Buffer noise = Buffer::make(bytes / 8 * 8);
  for (std::size_t at = 0; at < noise.size(); at += 8)
    store_be<std::uint64_t>(noise.data(), at, caller.random().next());
  api::SyncRequest sync;
  sync.from = {"large", "stranger", std::nullopt, 1};
  sync.assignments.emplace_back("stranger", std::move(noise));
  const auto answer = co_await ask<api::SyncAnswer>(caller, [sync](auto& engine) {
    return engine.groups().sync(sync, engine.loop().now() + kLargeTimeOut, nullptr);
  });
  co_return answer.failure;
}

/// Settings that compress to nearly nothing, for a topic that does not exist.
rt::Task<std::optional<Error>> send_settings(Caller& caller, std::size_t bytes) {
  constexpr std::size_t kValueBytes = 30'000;
  std::vector<api::AlterConfig> changes(1);
  changes.front().name = "absent";
  for (std::size_t at = 0; at < bytes; at += kValueBytes)
    changes.front().changes.emplace_back(std::to_string(at),
                                         std::string(std::min(kValueBytes, bytes - at), 'x'));
  const auto answer = co_await ask<api::Outcome>(caller, [changes = std::move(changes)](
                                                             auto& engine) mutable {
    return first_of(engine.alter_configs(std::move(changes), engine.loop().now() + kLargeTimeOut));
  });
  co_return answer.failure;
}

/// The broker writes a record, and reads the newest ones after a barrier.
rt::Task<void> write_and_read(api::Engine& engine, api::ProduceItem item) {
  constexpr std::uint32_t kFetchBytes = 1u << 20;
  const PartitionRef at = item.at;
  std::ignore = co_await engine.barrier(deadline_at(engine));
  const std::optional<api::PartitionInfo> before = engine.catalog().partition(at);
  if (!before) co_return;
  std::ignore = co_await engine.produce({std::move(item)}, deadline_at(engine));
  api::FetchOptions options;
  options.bytes_max = kFetchBytes;
  options.deadline = deadline_at(engine);
  std::ignore = co_await engine.fetch({{at, before->end, kFetchBytes}}, options, nullptr);
}

}  // namespace

rt::Task<void> try_teamwork(Caller& caller) {
  Cluster& cluster = caller.cluster();
  const PartitionRef at{co_await create_topic(caller, {"tide", 1, 1, {}}), PartitionIndex(0)};
  const Teamwork before = cluster.teamwork();
  const MonoTime give_up = caller.loop().now() + kTeamworkMax;
  for (int round = 0; !cluster.teamwork().missing_since(before).empty(); ++round) {
    if (caller.loop().now() >= give_up)
      co_return cluster.checker().report(
          Violation::stuck,
          "in fair weather there are no " + cluster.teamwork().missing_since(before));
    const bool high = round % kRoundsPerTide / kHighRounds == 1;
    const std::size_t bytes = high ? 2 * cluster.options().engine.beat.pack_below_bytes : 1;
    for (std::size_t i = 0; i < cluster.size(); ++i) {
      const MadeBatch batch = make_batch({.count = 1,
                                          .value_bytes_max = narrow<std::uint32_t>(bytes),
                                          .timestamp = caller.loop().wall_now()},
                                         caller.random());
      if (engine::ClusterEngine* engine = cluster.serving(i))
        cluster.node(i)->spawn(write_and_read(*engine, item_of(at, batch)));
    }
    co_await rt::sleep_for(caller.loop(), engine::kSharedBeatMax);
  }
}

rt::Task<void> try_long_outage(Caller& caller) {
  Cluster& cluster = caller.cluster();
  const Duration session = std::max<Duration>(cluster.options().engine.session_timeout, 10s);
  const api::MemberId member = co_await join_alone(caller, session);
  bool stays = co_await stays_member(caller, member, between(caller.random(), 0s, session / 3));
  const std::vector<Incarnation> before = incarnations_of(cluster);
  const std::string outage = begin_outage(cluster, caller.random());
  cluster.note("outage", 0);
  stays &= co_await stays_member(caller, member, between(caller.random(), session, session * 2));
  if (!cluster.weather().full && co_await proves_tail(caller))
    cluster.checker().report(Violation::stale_end, "a barrier was passed during " + outage);
  cluster.clear_weather();
  cluster.note("end of outage", 0);
  stays &= co_await stays_member(caller, member, session);
  if (!stays) cluster.checker().report(Violation::expired_alive, "a member, after " + outage);
  if (incarnations_of(cluster) != before)
    cluster.checker().report(Violation::expired_alive, "a broker, after " + outage);
}

rt::Task<void> try_slow_comeback(Caller& caller) {
  Cluster& cluster = caller.cluster();
  const std::size_t broker = caller.any_broker();
  cluster.note("pause until expired", broker);
  cluster.pause(broker);
  co_await rt::sleep_for(caller.loop(), cluster.options().engine.session_timeout * 2);
  cluster.note("slow comeback", broker);
  cluster.weather().create_lag = {kAlways, 10s, 15s};
  // The others would win every position before its registration arrives.
  for (std::size_t i = 0; i < cluster.size(); ++i)
    if (i != broker) cluster.pause(i);
  cluster.resume(broker);
  co_await rt::sleep_for(caller.loop(), between(caller.random(), 20s, 60s));
  for (std::size_t i = 0; i < cluster.size(); ++i) cluster.resume(i);
  cluster.clear_weather();
}

rt::Task<void> try_late_clock(Caller& caller) {
  Cluster& cluster = caller.cluster();
  const Duration error = pick<Duration>(caller.random(), {50min, 24h * 8, 24h * 365});
  cluster.note("founded with a clock behind, minutes", static_cast<std::uint64_t>(error / 1min));
  cluster.start(0);
  cluster.jump_clock(0, -error);
  const TopicId topic =
      co_await create_topic(caller, {"early", 1, 1, {{"retention.ms", "1800000"}}});
  const PartitionRef at{topic, PartitionIndex(0)};
  const MadeBatch batch = make_batch(
      {.count = 1, .value_bytes_max = 1, .timestamp = caller.loop().wall_now()}, caller.random());
  const bool written = (co_await produce(caller, item_of(at, batch))).ok();
  const engine::MaintenanceOptions& jobs = cluster.options().engine.maintenance;
  co_await rt::sleep_for(caller.loop(), jobs.clock_interval * 2);
  cluster.kill(0);
  cluster.start(0);
  co_await rt::sleep_for(caller.loop(), state::kClockSettleMs * 1ms + 1min);
  engine::ClusterEngine* engine = cluster.serving(0);
  if (!written || !engine)
    cluster.checker().report(Violation::stuck, "a lone broker fails in fair weather");
  else if (engine->catalog().partition(at)->start != Offset(0))
    cluster.checker().report(Violation::lost, "a young record, once a slow clock was put right");
  co_await ask<api::Outcome>(caller, [topic](auto& first) {
    return first_of(first.delete_topics({topic}, deadline_at(first)));
  });
}

rt::Task<void> try_full_disk(Caller& caller) {
  Checker& checker = caller.cluster().checker();
  rt::sim::SimDisk& disk = caller.cluster().world().disk(Cluster::kMachine);
  const PartitionRef at{co_await create_topic(caller, {"ballast", 1, 1, {}}), PartitionIndex(0)};
  const MadeBatch ballast =
      make_batch({.count = 20, .value_bytes_max = 5'000, .timestamp = caller.loop().wall_now()},
                 caller.random());
  disk.set_capacity(disk.used() + kDiskReserveBytes + kRoomBytes);
  api::ProduceOutcome last;
  // A broker takes only its share of the room between two looks at the disk.
  for (int look = 0; look < kFillingLooks; ++look) {
    co_await rt::sleep_for(caller.loop(), kRoomInterval);
    for (last = {}; last.ok();) last = co_await produce(caller, item_of(at, ballast));
    if (disk.free_bytes() <= kDiskReserveBytes) break;
  }
  if (!last.failure || !last.failure->is(ErrorCode::out_of_space))
    checker.report(Violation::stuck, "a producer is not told that the disk is full");
  co_await rt::sleep_for(caller.loop(), between(caller.random(), 0s, 10s));
  const auto deleted = co_await ask<api::Outcome>(caller, [at](auto& engine) {
    return first_of(engine.delete_topics({at.topic}, deadline_at(engine)));
  });
  if (!deleted.ok()) checker.report(Violation::stuck, "no topic can be deleted on a full disk");
  const MonoTime give_up = caller.loop().now() + kFreeingMax;
  auto full = [&] {
    return disk.free_bytes() <= kDiskReserveBytes + kRoomBytes / 4 || !caller.cluster().all_ready();
  };
  while (full() && caller.loop().now() < give_up) co_await rt::sleep_for(caller.loop(), 1s);
  if (full()) checker.report(Violation::leaked, "the disk stays full after its topic was deleted");
  disk.set_capacity(std::numeric_limits<std::uint64_t>::max());
}

rt::Task<void> try_large_command(Caller& caller) {
  // More than what frames the payload of either command.
  constexpr std::size_t kFramingBytes = 16u << 10;
  constexpr std::size_t kLimit = engine::kCommandBytesMax;
  rt::Random& random = caller.random();
  const bool compressible = random.below(3) == 0;
  const std::size_t above = compressible ? 33u << 20 : commitlog::kEntryBytesMax - 150;
  const auto bytes = pick<std::size_t>(
      random, {kLimit - kFramingBytes, kLimit - random.below(100), above, above, above});
  const std::optional<Error> failure =
      co_await (compressible ? send_settings(caller, bytes) : send_assignments(caller, bytes));
  if (failure && (!failure->is(ErrorCode::too_large) || bytes + kFramingBytes <= kLimit))
    caller.cluster().checker().report(Violation::stuck, "a command of " + std::to_string(bytes) +
                                                            " bytes: " + describe(*failure));
  else if (co_await send_settings(caller, 1))
    caller.cluster().checker().report(Violation::stuck, "nothing is written after a large command");
}

}  // namespace weir::sim
