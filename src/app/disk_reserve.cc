#include "app/disk_reserve.h"

#include <algorithm>
#include <filesystem>

namespace weir::app {
namespace {

constexpr std::uint64_t kReserveBytesDefaultMax = 256u << 20;
constexpr std::uint64_t kFileBytesMin = 2u << 20;
/// Others write to the disk too, so it is watched closely once they could fill it in a second.
constexpr std::uint64_t kAmpleRoomBytes = 4ull << 30;
constexpr Duration kPauseAmple = 1s;
constexpr Duration kPauseTight = 100ms;

}  // namespace

std::optional<DiskReading> Disk::read() const {
  for (std::filesystem::path at = directory;; at = at.parent_path()) {
    std::error_code error;
    const std::filesystem::space_info info = std::filesystem::space(at, error);
    if (error == std::errc::no_such_file_or_directory && at.has_relative_path()) continue;
    if (error || info.capacity == 0) return std::nullopt;
    return DiskReading{info.available, reserve_bytes.value_or(
                                           std::min(info.capacity / 4, kReserveBytesDefaultMax))};
  }
}

std::uint64_t Disk::log_file_bytes_max() const {
  // Go by the default reserve: whoever sets a small one does not ask for many files.
  const std::optional<DiskReading> now = Disk{.directory = directory}.read();
  return now ? std::max(now->reserve_bytes / 4, kFileBytesMin) : UINT64_MAX;
}

DiskReserve::Report DiskReserve::measure() const {
  Report report;
  for (const Disk& disk : disks_) {
    const std::optional<DiskReading> now = disk.read();
    if (!now) continue;
    if (disk.holds_segments) report.of_segments = *now;
    const std::uint64_t room = now->free_bytes - std::min(now->free_bytes, now->reserve_bytes);
    if (room >= report.room_bytes) continue;
    report.room_bytes = room;
    report.fullest = &disk;
  }
  return report;
}

void DiskReserve::publish(const Report& report) {
  if (!report.fullest) return;
  const std::uint64_t room = report.room_bytes;
  parts_.metrics.gauge("weir_disk_room_bytes", "Free space of the store's disk, less the reserve.")
      .set(static_cast<std::int64_t>(std::min<std::uint64_t>(room, INT64_MAX)));
  if (full_ == (room == 0)) return;
  full_ = room == 0;
  if (!full_) return parts_.logger.info("disk_has_room", {{"room_bytes", room}});
  parts_.logger.error("disk_full", {{"path", report.fullest->directory},

                                    {"advice",
                                     "only --disk-reserve is left, so records are refused; delete "
                                     "topics, shorten their retention, or enlarge the disk"}});
}

rt::Task<void> DiskReserve::watch(std::function<void(const Report&)> listener) {
  if (disks_.empty()) co_return;
  Report report = measure();
  while (!stopping_) {
    publish(report);
    listener(report);
    const Duration pause = report.room_bytes < kAmpleRoomBytes ? kPauseTight : kPauseAmple;
    if (co_await stop_.wait_until(parts_.loop.now() + pause)) break;
    report = co_await rt::run_blocking(parts_.loop, parts_.workers, [this] { return measure(); });
  }
}

void DiskReserve::stop() {
  stopping_ = true;
  stop_.notify_all();
}

}  // namespace weir::app
