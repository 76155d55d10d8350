// DiskReserve: keeps the last part of a directory's disk free of records.
//
// Space comes back only by writing: a deletion is a log entry, and the log is truncated behind a
// snapshot. So records stop at the reserve. What maintenance may borrow of it is in
// engine/jobs/disk_space.h. Used on one loop.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/metrics.h"
#include "engine/jobs/disk_space.h"
#include "rt/event.h"
#include "rt/workers.h"

namespace weir::app {

using DiskReading = engine::DiskSpace::Reading;

struct Disk {
  /// The path is absolute. The directory need not exist yet.
  std::string directory;
  /// The reserve defaults to a quarter of the disk, at most 256 MiB.
  std::optional<std::uint64_t> reserve_bytes;
  bool holds_segments = false;

  /// Measures the disk, and blocks. Returns nothing if the file system does not tell its size.
  std::optional<DiskReading> read() const;
  /// Returns how large a log file may grow, and blocks. A file is freed whole, after its live
  /// records were copied into the reserve, so a small disk needs small files.
  std::uint64_t log_file_bytes_max() const;
};

class DiskReserve {
 public:
  /// All of them outlive it.
  struct Parts {
    rt::Loop& loop;
    rt::Workers& workers;
    Metrics& metrics;
    Logger& logger;
  };
  DiskReserve(Parts parts, std::vector<Disk> disks)
      : parts_(parts), disks_(std::move(disks)), stop_(parts.loop) {}

  struct Report {
    /// What records may still take on the fullest disk, which is `fullest` (null: none is known).
    std::uint64_t room_bytes = UINT64_MAX;
    const Disk* fullest = nullptr;
    DiskReading of_segments;
  };
  /// Reports again and again until `stop`, the first time before it suspends.
  rt::Task<void> watch(std::function<void(const Report&)> listener);
  void stop();
  /// Whether the last report had no room.
  bool full() const { return full_; }

 private:
  Report measure() const;
  void publish(const Report& report);

  Parts parts_;
  std::vector<Disk> disks_;
  bool full_ = false;
  bool stopping_ = false;
  rt::Event stop_;
};

}  // namespace weir::app
