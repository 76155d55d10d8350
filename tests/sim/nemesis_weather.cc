// The faults of the workload `weather`: few, and as long as real deadlines and sessions are.
#include "tests/sim/nemesis.h"

namespace weir::sim {

Duration Nemesis::strike_slowly() {
  if (cluster_.options().links && random_.below(3) == 0) return strike_peers();
  const bool files = cluster_.options().backend == Backend::files;
  switch (random_.below(12)) {
    case 0: kill_one(any_broker()); break;
    case 1: files ? power_loss() : kill_all(); break;
    case 2: stop_one(any_broker()); break;
    case 3: restart_first(); break;
    case 4:
    case 5:
    case 6: pause_one(any_broker(), cluster_.options().engine.session_timeout * 2 + 5s); break;
    case 7: files ? full_disk() : long_bad_weather(); break;
    default: files ? bad_disk() : long_bad_weather(); break;
  }
  return between(random_, 1s, 12s);
}

/// The first broker is the one whose clock may be wrong at a start.
void Nemesis::restart_first() {
  note("restart");
  cluster_.kill(0);
  cluster_.start(0);
}

void Nemesis::long_bad_weather() {
  cluster_.clear_weather();
  Weather& weather = cluster_.weather();
  switch (random_.below(cluster_.options().backend == Backend::s3 ? 9 : 7)) {
    case 0:
    case 1:
      note("slow creates");
      weather.create_lag = {kAlways, 0s, 12s};
      weather.late_ppm = pick<std::uint32_t>(random_, {0, 20'000});
      weather.late_max = 20s;
      break;
    case 2:
      note("late answers");
      weather.create_answer_lag = {kAlways, pick<Duration>(random_, {1s, 8s}), 15s};
      break;
    case 3:
      note("late creates");
      weather.create_lag = {300'000, 8s, pick<Duration>(random_, {20s, 120s})};
      weather.refused_ppm = 30'000;
      break;
    case 4:
    case 5:
      note("slow uploads");
      weather.write_lag = {200'000, 100ms, pick<Duration>(random_, {2s, 8s, 30s})};
      break;
    case 6:
      note("outage");
      weather.down = random_.below(2) == 0;
      weather.request_lost_ppm = kAlways;
      break;
    default:
      weather.proxy =
          pick(random_, {Proxy::not_found, Proxy::not_found, Proxy::too_many, Proxy::swallows});
      weather.proxy_ppm = pick<std::uint32_t>(random_, {200'000, kAlways});
      note("proxy", static_cast<std::uint64_t>(weather.proxy));
      break;
  }
  clear_weather_after(between(random_, 5s, 45s));
}

}  // namespace weir::sim
