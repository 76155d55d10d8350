#include "tests/sim/transactions/connections.h"

namespace weir::sim {

namespace {

constexpr Duration kCalmTimeOut = 10s;
constexpr Duration kOvertakingMax = 2s;

Reply failed(Error error) {
  Reply reply;
  reply.failure = std::move(error);
  return reply;
}

rt::Task<Reply> lost() { co_return failed({ErrorCode::closed, "the request was never read"}); }

}  // namespace

/// An impatient client gives up in the middle of a healthy broker's work.
Duration Connections::draw_time_out() {
  if (scene_.calm) return kCalmTimeOut;
  if (!scene_.mishap(15)) return time_out_;
  return between(caller_.random(), 0ms, pick<Duration>(caller_.random(), {2ms, 20ms, 200ms}));
}

void Connections::close(std::size_t broker, std::shared_ptr<bool> gone) {
  if (closing_ == Closing::prompt) {
    *gone = true;
    return;
  }
  ++lingering_;
  Cluster& cluster = scene_.cluster;
  cluster.deliver(broker, [&cluster, broker, gone = std::move(gone)] {
    const Duration delay = between(cluster.world().random(), 0ms, 500ms);
    cluster.world().after(delay, cluster.node(broker), [gone] { *gone = true; });
  });
}

rt::Task<Reply> Connections::ask(Question question) {
  if (scene_.draw_below(4) == 0) broker_ = caller_.any_broker();
  if (answers_to_overtake_ > 0 && broker_ == overtaken_)
    broker_ = (broker_ + 1) % scene_.cluster.size();
  if (scene_.cluster.serving(broker_) && scene_.mishap(80)) {
    scene_.tally.add(Reached::ambushes);
    scene_.nemesis.ambush_request(broker_);
  }
  return send(broker_, std::move(question), draw_time_out());
}

rt::Task<Reply> Connections::ask_and_overtake(Question question) {
  Cluster& cluster = scene_.cluster;
  if (answers_to_overtake_ > 0 || !cluster.serving(broker_)) return ask(std::move(question));
  scene_.tally.add(Reached::ambushes);
  overtaken_ = broker_;
  answers_to_overtake_ = 2 + scene_.draw_below(2);
  const Duration delay = between(caller_.random(), 0ms, cluster.weather().latency_max * 2);
  cluster.world().after(delay, nullptr, [&cluster, broker = broker_] {
    cluster.note("pause to be overtaken", broker);
    cluster.pause(broker);
  });
  cluster.world().after(delay + kOvertakingMax, nullptr,
                        [&cluster, broker = broker_] { cluster.resume(broker); });
  return send(broker_, std::move(question), delay + 1ms);
}

rt::Task<Reply> Connections::send(std::size_t broker, Question question, Duration patience) {
  // The client and the broker each use these for as long as they live.
  auto gone = std::make_shared<bool>(false);
  auto given_up = std::make_shared<bool>(false);
  // The broker would wait longer than the client does, or about as long.
  const Duration allowed = scene_.draw_below(2) == 0 ? kCalmTimeOut : std::max(patience, time_out_);
  Request<Reply> request = [question = std::move(question), gone, given_up, allowed,
                            closing = closing_, scene = &scene_](api::Engine& engine) {
    if (*given_up && closing == Closing::prompt) return lost();
    if (*given_up) scene->tally.add(Reached::late_reads);
    return question(engine, {engine.loop().now() + allowed, gone.get()});
  };
  Result<Reply> answer = co_await caller_.call<Reply>(broker, std::move(request), patience);
  if (answer && !answer->failure) {
    if (answers_to_overtake_ > 0 && --answers_to_overtake_ == 0) scene_.cluster.resume(overtaken_);
    co_return std::move(*answer);
  }
  if (!answer && answer.error().is(ErrorCode::timed_out)) {
    *given_up = true;
    close(broker, gone);
  }
  broker_ = caller_.any_broker();
  co_await scene_.pause(0ms, answer || !*given_up ? 300ms : 5ms);
  co_return answer ? std::move(*answer) : failed(answer.error());
}

}  // namespace weir::sim
