#include "engine/maintenance/rewrite_choice.h"

#include <iterator>

namespace weir::engine {

namespace {
constexpr std::size_t kHalfDeadMax = 16'384;
/// Each segment of a turn costs a request or two.
constexpr std::size_t kSegmentsPerTurnMax = 256;
}  // namespace

rt::Task<std::uint64_t> RewriteChoice::choose(std::uint64_t bytes_max) {
  chosen_.clear();
  bytes_left_ = bytes_max;
  const bool has_turn = context_.loop.now() >= turn_at_;
  Candidates half_dead;
  Candidates with_ended;
  co_await walk_segments(context_, [&](const state::SegmentInfo& segment) {
    if (segment.live_bytes == 0) return;
    if (segment.object.bytes >= context_.rules().rewrite_bytes_min &&
        segment.live_bytes < segment.object.bytes / 2) {
      // Where space is short, the cheapest make room for the others.
      half_dead.emplace(segment.live_bytes, segment);
      if (half_dead.size() > kHalfDeadMax) half_dead.erase(std::prev(half_dead.end()));
    } else if (has_turn && segment.holds_ended) {
      // The difference wraps, so those before the turn come last.
      with_ended.emplace(segment.number - turn_from_, segment);
      if (with_ended.size() > kSegmentsPerTurnMax) with_ended.erase(std::prev(with_ended.end()));
    }
  });
  for (const auto& [live_bytes, segment] : half_dead) take(segment);
  take_in_turn(with_ended);
  co_return bytes_max - bytes_left_;
}

void RewriteChoice::take(const state::SegmentInfo& segment) {
  if (segment.live_bytes > bytes_left_) return;
  bytes_left_ -= segment.live_bytes;
  chosen_.insert(RegionKey::of(segment.object, 0));
}

void RewriteChoice::take_in_turn(const Candidates& in_order) {
  const std::uint64_t before = bytes_left_;
  for (const auto& [order, segment] : in_order) {
    if (before - bytes_left_ >= context_.rules().merge_segment_bytes) return;
    take(segment);
    turn_from_ = segment.number + 1;
    turn_at_ = context_.loop.now() + context_.rules().merge_after;
  }
}

}  // namespace weir::engine
