// FloorWait: the grace between seeing a floor published and removing the entries below it.
//
// Only monotonic clocks count, so a broker that lives for less than the grace could never remove
// anything. A young broker therefore writes down how long a floor has been waited for, and its
// successor counts on from the moment that it read this. The sum never exceeds the time that has
// really passed, whoever writes when. docs/formats/maintenance-notes.md.
// Tested in truncation_job_test.cc.
#pragma once

#include <map>
#include <string_view>

#include "engine/jobs/job.h"

namespace weir::engine {

inline constexpr std::string_view kFloorWaitName = "maintenance/floor-wait";

class FloorWait {
 public:
  explicit FloorWait(CoreJobContext& context) : context_(context), born_(context.loop.now()) {}

  void note_published(Position floor);
  /// The highest floor whose grace is over.
  Position ripe();
  /// Takes over the time that earlier brokers have waited. Asks the store once, and fails with it.
  rt::Task<Result<void>> inherit();
  /// Writes down the wait each time that this broker's age has doubled, until it exceeds the grace.
  rt::Task<Result<void>> save();

 private:
  Duration grace() const;
  rt::Task<Result<void>> write(Position floor, Duration waited);

  CoreJobContext& context_;
  MonoTime born_;
  bool inherited_ = false;
  Duration save_at_age_ = kFirstRoundAfter;
  /// Floors above `ripe_`, and since when each is known to be published.
  std::map<Position, MonoTime> waiting_;
  Position ripe_;
};

}  // namespace weir::engine
