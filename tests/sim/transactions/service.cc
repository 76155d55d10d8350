#include "tests/sim/transactions/service.h"

namespace weir::sim {

ProducerOptions Service::draw_producer() {
  rt::Random& random = scene_.node.random();
  const bool slow_log = scene_.cluster.options().engine.beat.on;
  return {.speaks = pick(random, {Speaks::first, Speaks::second, Speaks::both}),
          .closing = pick(random, {Closing::prompt, Closing::prompt, Closing::slow}),
          .request_time_out = pick<Duration>(random, {300ms, 1s}) * (slow_log ? 3 : 1),
          .transaction_time_out = pick<Duration>(random, {1500ms, 3s}) * (slow_log ? 2 : 1),
          .codec = pick(random, {codec::Codec::none, codec::Codec::none, codec::Codec::lz4})};
}

void Service::replace(std::uint32_t instance) {
  if (instance == newest_ && !finishing_) scope_.spawn(live(++newest_));
}

rt::Task<void> Service::live(std::uint32_t instance) {
  if (options_.id_per_instance)
    lineages_.push_back({options_.name + "." + std::to_string(instance)});
  else if (lineages_.empty())
    lineages_.push_back({options_.name});
  ProducerOptions options = draw_producer();
  options.suspected = [this, instance] { replace(instance); };
  TransactionalProducer producer(scene_, lineages_.back(), std::move(options));
  co_await producer.start();
  co_await options_.application({scene_, producer, finishing_, commits_});
  co_await scene_.pause(0ms, 500ms);
  replace(instance);
}

rt::Task<void> Service::run() {
  replace(newest_);
  co_await scope_.join();
  done_ = true;
}

std::string Service::describe() const {
  return options_.name + ": instance " + std::to_string(newest_) + " after " +
         std::to_string(commits_) + " commits";
}

}  // namespace weir::sim
