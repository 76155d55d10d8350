#include "engine/jobs/pacer.h"

#include <algorithm>

#include "engine/limits.h"

namespace weir::engine {

namespace {
/// Where more requests than this are allowed, nobody waits for one. Flushes are then so many that a
/// job which gave way before each read would never catch up with them.
constexpr std::uint64_t kScarceRequestsPerSecondMax = 10'000;
}  // namespace

rt::Task<void> Pacer::take(std::uint64_t bytes) {
  MonoTime begun = loop_.now();
  // Producers may always be waiting, so all jobs give way together, in every other period.
  const MonoTime gives_way_until = begun - (begun - MonoTime{}) % (2 * kGiveWayMax) + kGiveWayMax;
  const bool scarce = rates_.requests_per_second <= kScarceRequestsPerSecondMax;
  while (scarce && busy_ && busy_() && loop_.now() < gives_way_until)
    co_await rt::sleep_for(loop_, kGiveWayPause);
  // A short idle time is credited, so that a burst within the rate does not wait.
  MonoTime start = std::max(free_at_, loop_.now() - kPacerBurst);
  std::uint64_t request_ns = 1'000'000'000 / std::max<std::uint64_t>(rates_.requests_per_second, 1);
  std::uint64_t byte_ns =
      static_cast<std::uint64_t>(static_cast<unsigned __int128>(bytes) * 1'000'000'000 /
                                 std::max<std::uint64_t>(rates_.bytes_per_second, 1));
  free_at_ = start + Duration(static_cast<std::int64_t>(std::max(request_ns, byte_ns)));
  if (start > loop_.now()) co_await rt::sleep_until(loop_, start);
  waited_ += loop_.now() - begun;
}

}  // namespace weir::engine
