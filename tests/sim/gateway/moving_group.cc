#include "tests/sim/gateway/moving_group.h"

#include <charconv>

#include "api/offsets.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 5s;
constexpr const char* kBucket = "KV_kafka-consumer-offsets";
constexpr const char* kKeys = "$KV.kafka-consumer-offsets.";

rt::Task<Result<std::int64_t>> fetch_offset(api::Engine& engine, api::OffsetsQuery query,
                                            Canary canary) {
  const MonoTime deadline = engine.loop().now() + kTimeOut;
  WEIR_CO_TRY(co_await engine.barrier(deadline));
  if (canary != Canary::old_commit_ignored)
    WEIR_CO_TRY(co_await engine.offsets().refresh_offsets(query, deadline));
  const api::FetchedOffsets found = engine.offsets().read_offsets(query);
  co_return found.offsets.empty() ? -1 : found.offsets.front().offset;
}

}  // namespace

void MovingGroup::create_bucket(NatsCluster& nats) {
  const nats::StreamConfig config{.name = kBucket,
                                  .subjects = {std::string(kKeys) + ">"},
                                  .discard = nats::Discard::newest,
                                  .replicas = nats.replicas(),
                                  .max_messages_per_subject = 1,
                                  .allow_direct = true,
                                  .allow_rollup = true,
                                  .deny_delete = true};
  ENSURE(nats.model().create(config).has_value());
}

std::string MovingGroup::subject_of(const Group& group) const {
  return kKeys + group.name + "." + topic_ + "." + std::to_string(at_.partition.value);
}

rt::Task<void> MovingGroup::run() {
  rt::Random& random = caller_.random();
  while (!finishing_) {
    if (groups_.empty() || groups_.back().unanswered)
      groups_.push_back({"moving." + std::to_string(groups_.size())});
    const bool old = nats_.has_old_gateways() && random.below(2) == 0;
    if (old)
      commit_to_bucket();
    else
      co_await commit();
    co_await rt::sleep_for(caller_.loop(), between(random, 0ms, pick<Duration>(random, {1ms, 1s})));
    read_bucket(groups_.back());
    co_await read(groups_.back());
  }
  done_ = true;
}

rt::Task<void> MovingGroup::commit() {
  using Outcomes = std::vector<api::Outcome>;
  const std::int64_t offset = next_offset_++;
  Request<Outcomes> request = [at = at_, offset, group = groups_.back().name](api::Engine& engine) {
    return engine.offsets().commit_offsets({group, "", std::nullopt, -1}, {{at, offset, -1, ""}},
                                           engine.loop().now() + kTimeOut);
  };
  auto answer = co_await caller_.call<Outcomes>(caller_.any_broker(), std::move(request), kTimeOut);
  if (answer && answer->front().ok())
    groups_.back().acknowledged = offset;
  else if (answer || !answer.error().is(ErrorCode::unavailable))
    groups_.back().unanswered = offset;
  else
    co_await rt::sleep_for(caller_.loop(), 100ms);
}

void MovingGroup::commit_to_bucket() {
  const std::int64_t offset = next_offset_++;
  const BytesChain value(SharedBytes::copy_of(as_bytes(std::to_string(offset))));
  if (!nats_.model().append({.subject = subject_of(groups_.back()), .body = value})) return;
  groups_.back().acknowledged = offset;
  nats_.counts().add("old_commits");
}

rt::Task<bool> MovingGroup::read(Group group) {
  using Found = Result<std::int64_t>;
  Cluster& cluster = caller_.cluster();
  const api::OffsetsQuery query{group.name, std::nullopt, -1, std::vector{at_}};
  Request<Found> request = [query, canary = cluster.options().canary](api::Engine& engine) {
    return fetch_offset(engine, query, canary);
  };
  const std::size_t broker = caller_.any_broker();
  const MonoTime sent = cluster.world().now();
  auto answer = co_await caller_.call<Found>(broker, std::move(request), kTimeOut);
  if (!answer || !*answer) co_return false;
  // Only the bucket tells of old gateways, and a leader that is cut off shows an earlier value.
  const bool may_be_stale = nats_.has_old_gateways() && nats_.was_cut_off(kBucket, sent);
  if (!may_be_stale || **answer > group.acknowledged) judge(group, **answer, cluster.host(broker));
  co_return true;
}

void MovingGroup::read_bucket(const Group& group) {
  std::int64_t found = -1;
  if (const nats::sim::Stream* bucket = nats_.model().stream(kBucket)) {
    const auto key = bucket->subjects.find(subject_of(group));
    if (key != bucket->subjects.end() && !key->second.empty()) {
      const std::string_view text = as_text(bucket->messages.at(key->second.back()).body.view());
      std::from_chars(text.begin(), text.end(), found);
    }
  }
  judge(group, found, "the bucket");
}

void MovingGroup::judge(const Group& group, std::int64_t found, const std::string& who) {
  nats_.counts().add("offsets_read");
  if (found == group.acknowledged || found == group.unanswered) return;
  caller_.cluster().checker().report(
      Violation::offset_back, who + " has offset " + std::to_string(found) + " for " + group.name +
                                  ", which committed " + std::to_string(group.acknowledged));
}

rt::Task<void> MovingGroup::check_all() {
  for (std::size_t i = 0; i < groups_.size(); ++i) {
    read_bucket(groups_[i]);
    if (!co_await read(groups_[i]))
      caller_.cluster().checker().report(Violation::stuck,
                                         "the offset of " + groups_[i].name + " cannot be read");
  }
}

}  // namespace weir::sim
