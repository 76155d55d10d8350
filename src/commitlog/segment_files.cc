#include "commitlog/segment_files.h"

#include <iterator>
#include <set>

#include "base/narrow.h"

namespace weir::commitlog {

Position SegmentFiles::next_position() const {
  return segments_.empty() ? Position(0) : segments_.rbegin()->second->index.next();
}

bool SegmentFiles::is_loaded(Position at) const {
  auto after = segments_.upper_bound(at);
  if (after == segments_.begin()) return false;
  const FileSegment& segment = *std::prev(after)->second;
  return segment.file && !segment.doubtful && segment.index.holds(at);
}

bool SegmentFiles::is_inside_a_file(Position at) const {
  return at > segments_.begin()->first && !segments_.contains(at);
}

std::vector<std::string> SegmentFiles::sealed_paths_from(Position first) const {
  std::vector<std::string> paths;
  for (auto at = segments_.lower_bound(first); at != segments_.end(); ++at)
    if (at->second != tail()) paths.push_back(at->second->path);
  return paths;
}

SharedSegment SegmentFiles::add(Position first) {
  auto segment = std::make_shared<FileSegment>();
  segment->path = directory_.path_of(segment_file_name(first));
  segment->index.first = first;
  segments_[first] = segment;
  return segment;
}

Result<void> SegmentFiles::list_from(Position lowest) {
  Result<std::vector<Position>> listed = directory_.list_segments();
  if (!listed) return std::unexpected(std::move(listed).error());
  for (Position first : *listed)
    if (first >= lowest && !segments_.contains(first)) add(first);
  return {};
}

Result<void> SegmentFiles::list_sealed() {
  Result<std::vector<Position>> listed = directory_.list_segments();
  if (!listed) return std::unexpected(std::move(listed).error());
  const Position last = tail()->index.first;
  std::set<Position> present{last};
  for (Position first : *listed)
    if (first < last) present.insert(first);
  std::erase_if(segments_, [&](const auto& known) { return !present.contains(known.first); });
  for (Position first : present)
    if (!segments_.contains(first)) add(first);
  return {};
}

// Files are removed from below, so it is enough to check the lowest open one.
Result<void> SegmentFiles::close_removed() {
  for (const auto& [first, segment] : segments_) {
    if (!segment->file) continue;
    if (segment == tail() || segment->file->is_named().value_or(true)) break;
    return list_sealed();
  }
  return {};
}

Result<SharedSegment> SegmentFiles::load(Position at) {
  // No lock is held, so a file may be replaced again while it is looked for.
  constexpr int kListingsMax = 3;
  for (int listings = 0;; ++listings) {
    Result<SharedSegment> segment = load_known(at);
    if (!segment || *segment) return segment;
    if (listings == kListingsMax) return missing(at);
    WEIR_TRY(list_sealed());
  }
}

// Returns null if none of the files that we know holds `at`.
Result<SharedSegment> SegmentFiles::load_known(Position at) {
  auto after = segments_.upper_bound(at);
  if (after == segments_.begin()) return nullptr;
  auto found = std::prev(after);
  SharedSegment segment = found->second;
  if (after != segments_.end() && (!segment->file || segment->doubtful)) {
    // Reads may be under way in the one that we know; they keep it.
    if (segment->file) segment = add(found->first);
    Result<void> loaded = open_sealed(*segment, after->first);
    if (!loaded && loaded.error().is(ErrorCode::not_found)) return nullptr;
    if (!loaded) return std::unexpected(std::move(loaded).error());
  }
  return segment->index.holds(at) ? segment : nullptr;
}

// A segment before the last is complete and durable, so damage in it is corruption. Only reads of
// the damaged entries fail.
Result<void> SegmentFiles::open_sealed(FileSegment& segment, Position successor) {
  close_excess();
  Result<std::unique_ptr<rt::File>> file =
      directory_.files().open(segment.path, rt::OpenMode::read);
  if (!file) return std::unexpected(std::move(file).error());
  Result<std::uint64_t> size = (*file)->size();
  if (!size) return with_context(std::move(size).error(), "file log");
  segment.index = SegmentIndex{.first = segment.index.first};
  Result<ScanStop> stop = scan_frames(**file, *size, segment.index);
  if (!stop) return with_context(std::move(stop).error(), "file log " + segment.path);
  segment.file = std::move(*file);
  segment.durable_end = segment.own_begin = segment.index.end;
  segment.name_durable = true;
  segment.doubtful = false;
  if (segment.index.damage_end > 0)
    logger_.error("file log: a segment is damaged",
                  {{"file", segment.path}, {"before", segment.index.damage_end}});
  if (*stop == ScanStop::damage || !segment.index.sealed || segment.index.next() < successor)
    logger_.error("file log: a segment is damaged", {{"file", segment.path},
                                                     {"position", segment.index.next().value},
                                                     {"at", segment.index.end}});
  return {};
}

// Makes room for one more open file. The lowest are closed first, because a replay goes upwards.
// Readers that still hold a segment may finish with it.
void SegmentFiles::close_excess() {
  std::size_t loaded = 0;
  for (const auto& [first, segment] : segments_) loaded += segment->file ? 1 : 0;
  for (auto& [first, segment] : segments_) {
    if (loaded < kFileOpenSegmentsMax || segment == tail()) return;
    if (!segment->file) continue;
    add(first);
    --loaded;
  }
}

std::unexpected<Error> SegmentFiles::missing(Position at) {
  Result<Position> floor = floor_.read();
  if (!floor) return std::unexpected(std::move(floor).error());
  if (at < *floor)
    return fail(ErrorCode::precondition, "position " + std::to_string(at.value) +
                                             " is below the floor " + std::to_string(floor->value));
  auto after = segments_.upper_bound(at);
  std::string where = directory_.path();
  std::uint64_t offset = 0;
  if (after != segments_.begin()) {
    where = std::prev(after)->second->path;
    offset = std::prev(after)->second->index.end;
  }
  return fail(ErrorCode::corrupt,
              "file log: the entry at " + place_text(where, at, offset) + " is damaged or missing");
}

// Files are removed upwards, so that a crash leaves the upper part of the log.
Result<void> SegmentFiles::remove(Position first, Position last) {
  // Whoever made the floor, or the file that takes over, may have died before its name was durable.
  WEIR_TRY(directory_.sync_names());
  for (auto at = segments_.begin(); std::next(at) != segments_.end();) {
    Position end = std::next(at)->first;
    if (end > last.next()) break;
    if (end <= first) {
      ++at;
      continue;
    }
    Result<void> removed = directory_.files().remove(at->second->path);
    if (!removed && !removed.error().is(ErrorCode::not_found))
      return with_context(std::move(removed).error(), "file log");
    at = segments_.erase(at);
  }
  return {};
}

Result<void> SegmentFiles::copy_from(FileSegment& segment, Position at) {
  const std::uint64_t begin = segment.index.begin_of(at);
  Buffer frames = Buffer::make(narrow<std::size_t>(segment.index.end - begin));
  Result<std::size_t> got = segment.file->read_at(begin, frames.data());
  if (!got) return with_context(std::move(got).error(), "file log " + segment.path);
  if (whole_frames(frames.data().first(*got), *segment.index.salt).size() != frames.size())
    return fail(ErrorCode::corrupt, "file log: " + segment.path + " is damaged above the floor");
  WEIR_TRY(directory_.publish({.name = segment_file_name(at), .temporary = "segment.new"},
                              frames.data()));
  add(at);
  return {};
}

}  // namespace weir::commitlog
