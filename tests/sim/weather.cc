#include "tests/sim/weather.h"

namespace weir::sim {

Fate draw_fate(const Weather& weather, rt::Random& random, bool writes) {
  std::uint64_t draw = random.below(1'000'000);
  if (weather.down) return Fate::refused;
  if (weather.full && writes) return Fate::no_space;
  auto within = [&draw](std::uint32_t ppm) {
    if (draw < ppm) return true;
    draw -= ppm;
    return false;
  };
  if (within(weather.refused_ppm)) return Fate::refused;
  if (within(weather.request_lost_ppm)) return Fate::request_lost;
  if (within(weather.reply_lost_ppm)) return Fate::reply_lost;
  if (within(weather.late_ppm)) return writes ? Fate::late : Fate::reply_lost;
  return Fate::done;
}

Duration draw_travel(const Weather& weather, rt::Random& random) {
  Duration travel = between(random, weather.latency_min, weather.latency_max);
  if (weather.slow_one_in > 0 && random.below(weather.slow_one_in) == 0) travel *= 10;
  return travel / 2;
}

Duration draw_lag(const Lag& lag, rt::Random& random) {
  return happens(random, lag.ppm) ? between(random, lag.min, lag.max) : Duration(0);
}

}  // namespace weir::sim
