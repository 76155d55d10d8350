#include "app/allocator_watch.h"

#include <unistd.h>

#include <algorithm>
#include <sstream>

#include "app/load_settings.h"

/// Null where jemalloc is not linked.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_bytes,
                                     void* new_value, std::size_t new_bytes);

namespace weir::app {
namespace {

/// The next look comes before growth at this pace has used up the distance.
constexpr std::uint64_t kGrowthBytesPerMs = 512u << 10;
constexpr Duration kLookMin = 10ms;
constexpr Duration kLookMax = 1s;

/// 0 if the kernel does not say.
std::uint64_t resident_bytes() {
  std::istringstream pages(read_small_file("/proc/self/statm").value_or(""));
  std::uint64_t mapped = 0;
  std::uint64_t resident = 0;
  pages >> mapped >> resident;
  return resident * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

/// Gives the resident size afterwards.
std::uint64_t purge() {
  // 4096 stands for all arenas.
  mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);
  return resident_bytes();
}

}  // namespace

rt::Task<void> AllocatorWatch::run(std::uint64_t memory_bytes) {
  // The least resident size since the last purge.
  std::uint64_t needed = 0;
  const auto threshold = [&] { return std::max(memory_bytes / 4 * 3, needed + memory_bytes / 16); };
  while (mallctl != nullptr && !stopping_) {
    const std::uint64_t resident = resident_bytes();
    needed = std::min(needed, resident);
    if (resident > threshold()) {
      needed = co_await rt::run_blocking(loop_, workers_, purge);
      continue;
    }
    const Duration pause =
        static_cast<std::int64_t>((threshold() - resident) / kGrowthBytesPerMs) * 1ms;
    co_await stop_.wait_until(loop_.now() + std::clamp(pause, kLookMin, kLookMax));
  }
}

void AllocatorWatch::stop() {
  stopping_ = true;
  stop_.notify_all();
}

}  // namespace weir::app
