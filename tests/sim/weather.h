// Weather: how well the simulated store and log behave at present. The nemesis changes it, the
// faulty decorators obey it.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/time.h"
#include "rt/random.h"
#include "tests/sim/draw.h"

namespace weir::sim {

/// A create is a write of what must not exist yet: an entry of the log.
enum class Access : std::uint8_t { read, write, create };

/// What a proxy answers in the place of an S3 server.
enum class Proxy : std::uint8_t {
  not_found,  // 404, without an error document
  too_many,   // 429
  swallows,   // an empty 200 to a PUT that went nowhere, 502 to the rest
};

/// This many operations of a million take so much longer, whatever their deadline is.
struct Lag {
  std::uint32_t ppm = 0;
  Duration min{};
  Duration max{};
};

enum class Fate : std::uint8_t { done, refused, no_space, request_lost, reply_lost, late };

/// Rates are per million operations.
struct Weather {
  Duration latency_min = 200us;
  Duration latency_max = 3ms;
  /// One operation of this many takes ten times as long.
  std::uint32_t slow_one_in = 100;
  /// The driver's own deadline of one operation.
  Duration time_out = 800ms;
  /// The rate of operations that are answered `unavailable` and not applied.
  std::uint32_t refused_ppm = 0;
  /// The rate of operations that are not applied, and not answered before the deadline.
  std::uint32_t request_lost_ppm = 0;
  /// The rate of operations that are applied, but not answered before the deadline.
  std::uint32_t reply_lost_ppm = 0;
  /// The rate of operations that go unanswered and are applied some time after the deadline.
  std::uint32_t late_ppm = 0;
  Duration late_max = 8s;
  /// Extra delays on the way to the store, and back.
  Lag write_lag;
  Lag create_lag;
  Lag create_answer_lag;
  Proxy proxy = Proxy::not_found;
  std::uint32_t proxy_ppm = 0;
  /// Everything is answered 503.
  bool down = false;
  /// Writes find no space.
  bool full = false;
  /// These hosts do not reach the store: every operation of theirs has this fate.
  std::map<std::string, Fate> cut_off;
};

/// What becomes of one operation.
Fate draw_fate(const Weather& weather, rt::Random& random, bool writes);
/// Time on the way, in one direction.
Duration draw_travel(const Weather& weather, rt::Random& random);
Duration draw_lag(const Lag& lag, rt::Random& random);

}  // namespace weir::sim
