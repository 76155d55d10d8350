#include "engine/jobs/log_waste.h"

#include <algorithm>

#include "state/commands/advance_start.h"
#include "state/commands/delete_topics.h"

namespace weir::engine {

namespace {

constexpr std::uint64_t kDeadBytesMax = 8u << 20;

bool ends_records(const state::EntryView& entry) {
  for (const state::CommandGroup& group : entry.groups)
    for (const state::EncodedCommand& command : group.commands)
      if (command.type == state::command::AdvanceStart::kType ||
          command.type == state::command::DeleteTopics::kType)
        return true;
  return false;
}

}  // namespace

void LogWaste::on_folded(const state::EntryView& entry) {
  const Position at = entry.header.position;
  // A snapshot does not say what the entries before it hold.
  if (at != next_) records_end_ = ended_below_ = wanted_floor_ = at;
  next_ = at.next();
  if (entry.inline_bytes > 0) records_end_ = next_;

  const std::uint64_t before = live_bytes_ + entry.inline_bytes;
  live_bytes_ = follower_.state().inline_bytes_live();
  dead_bytes_ += before - std::min(before, live_bytes_);

  const bool ended = ends_records(entry);
  if (ended) ended_below_ = records_end_;
  if (ended || dead_bytes_ > (space_.is_short() ? 0 : kDeadBytesMax)) {
    wanted_floor_ = records_end_;
    dead_bytes_ = 0;
  }
}

}  // namespace weir::engine
