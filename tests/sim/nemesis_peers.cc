// The faults between brokers that have links.
#include "rt/sim/fabric.h"
#include "tests/sim/nemesis.h"
#include "tests/sim/strangers.h"

namespace weir::sim {

Duration Nemesis::strike_peers() {
  switch (random_.below(12)) {
    case 0:
    case 1:
    case 2: bad_link(); break;
    case 3: split_brokers(); break;
    case 4:
    case 5:
    case 6:
    case 7: lay_ambush(); break;
    case 8:
    case 9: bad_messages(); break;
    case 10: cut_off_store(any_broker(), 10s); break;
    default: send_strangers(); break;
  }
  // Brokers avoid a peer that has failed for seconds, so some pauses let them come back to it.
  return random_.below(8) == 0 ? between(random_, 5s, 10s) : between(random_, 300ms, 3s);
}

void Nemesis::bad_link() {
  const std::size_t one = any_broker();
  const std::size_t other = (one + 1 + random_.below(cluster_.size() - 1)) % cluster_.size();
  bad_network(cluster_.host(one), cluster_.host(other));
}

/// Each link is silent or not, whatever its opposite is, so no two brokers see the same cluster.
void Nemesis::split_brokers() {
  const auto ppm = pick<std::uint32_t>(random_, {200'000, 500'000, kAlways});
  note("links are silent, per million", ppm);
  const Duration time = between(random_, 200ms, 8s);
  for (std::size_t from = 0; from < cluster_.size(); ++from)
    for (std::size_t to = 0; to < cluster_.size(); ++to)
      if (from != to && happens(random_, ppm)) silence(from, to, time);
}

void Nemesis::silence(std::size_t from, std::size_t to, Duration time) {
  rt::sim::SimFabric& fabric = cluster_.world().fabric();
  fabric.block(cluster_.host(from), cluster_.host(to));
  cluster_.world().after(time, nullptr, [this, &fabric, from, to] {
    fabric.unblock(cluster_.host(from), cluster_.host(to));
  });
}

void Nemesis::lay_ambush() {
  using peers::Kind;
  const Kind kind = pick(random_, {Kind::offer, Kind::beat, Kind::entry, Kind::entry, Kind::tail,
                                   Kind::pack, Kind::pack, Kind::region});
  // The victim is hit at once, or in the middle of its request to the store.
  const Duration delay = random_.below(2) == 0 ? Duration(0) : between(random_, 0ms, 150ms);
  auto strike = [this, kind, delay](const rt::sim::SimNode& victim) {
    cluster_.world().after(delay, nullptr, [this, kind, &victim] {
      for (std::size_t broker = 0; broker < cluster_.size() && !mended_; ++broker) {
        if (cluster_.node(broker) != &victim) continue;
        cluster_.note("ambush at a message of kind", static_cast<std::uint64_t>(kind));
        hit(broker);
      }
    });
  };
  cluster_.messages().ambush = {kind, strike};
}

void Nemesis::hit(std::size_t broker) {
  switch (random_.below(8)) {
    case 0:
    case 1: return kill_one(broker);
    case 2: return vanish_one(broker);
    case 3: return stop_one(broker);
    case 4: return cut_off_store(broker, 10s);
    case 5: break;
    default: return pause_one(broker, pick<Duration>(random_, {1s, cluster_.options().engine.session_timeout + 3s}));
  }
  note("cannot be heard", broker);
  const Duration time = between(random_, 200ms, 5s);
  for (std::size_t to = 0; to < cluster_.size(); ++to)
    if (to != broker) silence(broker, to, time);
}

void Nemesis::bad_messages() {
  MessageWeather& weather = cluster_.messages();
  const auto ppm = pick<std::uint32_t>(random_, {100'000, 500'000});
  switch (random_.below(4)) {
    case 0:
      note("lost messages");
      weather.lost_ppm = ppm;
      break;
    case 1:
      note("late answers of peers");
      weather.answer_lag = {ppm, 1ms, pick<Duration>(random_, {300ms, 5s})};
      break;
    case 2:
      note("repeated offers");
      weather.repeat_lag = {ppm, 1ms, pick<Duration>(random_, {300ms, 5s})};
      break;
    default:
      note("damaged flushes");
      weather.damaged_ppm = ppm;
      break;
  }
  cluster_.world().after(between(random_, 2s, 12s), nullptr,
                         [&weather] { weather = {.ambush = std::move(weather.ambush)}; });
}

void Nemesis::cut_off_store(std::size_t broker, Duration time_max) {
  note("cut off from the store", broker);
  const std::string& host = cluster_.host(broker);
  cluster_.weather().cut_off[host] =
      pick(random_, {Fate::refused, Fate::request_lost, Fate::reply_lost, Fate::late});
  cluster_.world().after(between(random_, 500ms, time_max), nullptr,
                         [this, host] { cluster_.weather().cut_off.erase(host); });
}

void Nemesis::send_strangers() {
  note("strangers");
  if (!strangers_) strangers_ = &cluster_.world().start_node({.host = "strangers"});
  for (std::size_t broker = 0; broker < cluster_.size(); ++broker)
    strangers_->spawn(call_as_stranger(cluster_, *strangers_, broker));
}

}  // namespace weir::sim
