// The faults of JetStream, of the way to it, and of gateways.
#include "base/narrow.h"
#include "tests/sim/gateway/nats_cluster.h"
#include "tests/sim/nemesis.h"

namespace weir::sim {

namespace {

/// Returns "" for all streams, the log, or any stream.
std::string draw_stream(NatsCluster& nats, rt::Random& random) {
  std::vector<std::string> names = nats.model().stream_names();
  const std::uint64_t kind = random.below(3);
  if (kind == 1)
    std::erase_if(names, [](const std::string& name) { return !name.starts_with("weir-"); });
  return kind == 0 || names.empty() ? std::string() : names[random.below(names.size())];
}

}  // namespace

Duration Nemesis::strike_nats() {
  NatsCluster& nats = *cluster_.nats();
  rt::sim::SimWorld& world = cluster_.world();
  const bool replicated = nats.replicas() > 1;
  switch (random_.below(cluster_.has_gateways() ? 20 : 11)) {
    case 0:
      note("server restart");
      nats.restart(between(random_, 10ms, 4s));
      break;
    case 1:
      note("clients dropped");
      nats.server().drop_clients(pick<std::string_view>(random_, {"", "Slow Consumer"}));
      break;
    case 2:
      note("no leader");
      nats.model().lose_leader(draw_stream(nats, random_),
                               random_.below(30) == 0 ? 65s : between(random_, 100ms, 5s));
      break;
    case 3:
    case 4:
      if (!replicated) return strike_nats();
      note("cut-off leader");
      nats.cut_off_leader(draw_stream(nats, random_), between(random_, 1s, NatsCluster::kLateMax));
      break;
    case 5:
      if (!replicated) return strike_nats();
      note("lagging replicas");
      nats.set_lag(between(random_, 20ms, 2s));
      world.after(between(random_, 1s, 8s), nullptr, [&nats] { nats.set_lag(0s); });
      break;
    case 6:
      note("full store");
      nats.fill_store();
      world.after(between(random_, 200ms, 3s), nullptr, [&nats] { nats.model().set_full(false); });
      break;
    case 7: bad_network(cluster_.host(any_broker()), NatsCluster::kHost); break;
    case 8:
    case 9:
    case 10: bad_nats(); break;
    case 11:
    case 12: kill_one(any_broker()); break;
    case 13: kill_all(); break;
    case 14:
    case 15: pause_one(any_broker(), 12s); break;
    case 16: stop_one(any_broker()); break;
    case 17: partition(any_broker()); break;
    case 18: clock_jump(); break;
    default: vanish_one(any_broker()); break;
  }
  return between(random_, 300ms, 4s);
}

void Nemesis::bad_nats() {
  NatsWeather& weather = cluster_.nats()->weather() = {};
  auto rate = [this](std::uint32_t percent_max) {
    return narrow<std::uint32_t>(random_.below(std::uint64_t{percent_max} * 10'000 + 1));
  };
  weather.late_max = pick<Duration>(random_, {50ms, 2s, NatsCluster::kLateMax});
  switch (random_.below(5)) {
    case 0:
      note("lost answers");
      weather.answer_lost_ppm = rate(50);
      weather.request_lost_ppm = rate(20);
      break;
    case 1:
      note("late answers");
      weather.answer_late_ppm = rate(50);
      break;
    case 2:
      note("late requests");
      weather.request_late_ppm = rate(50);
      break;
    case 3:
      note("broken connections");
      weather.disconnect_ppm = rate(10);
      break;
    default:
      note("everything on NATS");
      weather.request_lost_ppm = rate(5);
      weather.answer_lost_ppm = rate(5);
      weather.no_responders_ppm = rate(10);
      weather.disconnect_ppm = rate(1);
      weather.request_late_ppm = rate(10);
      weather.answer_late_ppm = rate(10);
      break;
  }
  cluster_.world().after(between(random_, 500ms, 6s), nullptr, [&weather] { weather = {}; });
}

}  // namespace weir::sim
