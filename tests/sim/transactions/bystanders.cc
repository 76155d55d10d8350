#include "tests/sim/transactions/bystanders.h"

#include "api/transactions.h"
#include "tests/sim/transactions/records.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 2s;

rt::Task<api::ProducerPair> oldest_open(api::Engine& engine) {
  api::ProducerPair oldest;
  engine.transactions()->visit_open([&](const api::TransactionSummary& open) {
    oldest = open.pair;
    return false;
  });
  co_return oldest;
}

}  // namespace

Bystander::Bystander(Scene& scene, Role role)
    : scene_(scene), role_(role), caller_(scene.cluster, scene.node), consumer_(scene) {
  for (const PartitionRef& at : scene.partitions()) consumer_.seek(at, Offset(0));
}

std::string Bystander::describe() const {
  return "the bystander in role " + std::to_string(static_cast<int>(role_));
}

rt::Task<void> Bystander::run() {
  while (!finishing_) {
    switch (role_) {
      case Role::reader: co_await read(); break;
      case Role::surveyor: co_await survey(); break;
      case Role::plain_writer: co_await write_plain(); break;
      case Role::administrator: co_await abort_oldest(); break;
    }
  }
  done_ = true;
}

rt::Task<void> Bystander::read() {
  for (const PartitionRef& at : scene_.partitions()) {
    const std::int64_t back = scene_.draw_below(3) == 0 ? scene_.draw_below(40) : 0;
    consumer_.seek(at, Offset(std::max<std::int64_t>(0, consumer_.position(at).value - back)));
  }
  co_await consumer_.poll(500ms);
  co_await scene_.pause(0ms, 400ms);
}

rt::Task<void> Bystander::survey() {
  using Freshness = CommittedConsumer::Freshness;
  consumer_.stay_with(caller_.any_broker());
  co_await consumer_.take_cut(scene_.draw_below(4) == 0 ? Freshness::after_barrier
                                                        : Freshness::as_folded);
  co_await scene_.pause(0ms, 200ms);
}

rt::Task<void> Bystander::write_plain() {
  using Outcomes = std::vector<api::ProduceOutcome>;
  const std::uint32_t account = scene_.draw_below(Scene::kPartitions);
  const Write write{Scene::partition_of(scene_.topics.ledger, account), account, 0};
  const RecordName name = scene_.history.wrote_plain(write);
  Request<Outcomes> request = [item = make_item({{name, write}}, {}, caller_.loop().wall_now(),
                                                caller_.random())](api::Engine& engine) {
    return engine.produce({item}, engine.loop().now() + kTimeOut);
  };
  const auto answer =
      co_await caller_.call<Outcomes>(caller_.any_broker(), std::move(request), kTimeOut);
  if (answer && answer->front().ok())
    scene_.history.acknowledged(name, answer->front().base_offset);
  co_await scene_.pause(0ms, 2s);
}

rt::Task<void> Bystander::abort_oldest() {
  co_await scene_.pause(1s, 15s);
  const auto pair =
      co_await caller_.call<api::ProducerPair>(caller_.any_broker(), oldest_open, kTimeOut);
  if (!pair || !pair->is_set() || scene_.calm) co_return;
  scene_.aborted_by_operator.push_back(*pair);
  Request<api::Outcome> request = [pair = *pair](api::Engine& engine) {
    return engine.transactions()->force_abort(pair, {engine.loop().now() + kTimeOut});
  };
  std::ignore =
      co_await caller_.call<api::Outcome>(caller_.any_broker(), std::move(request), kTimeOut);
}

}  // namespace weir::sim
