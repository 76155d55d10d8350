#include "commitlog/durability.h"

#include <algorithm>
#include <span>

#include "base/narrow.h"

namespace weir::commitlog {
namespace {

/// A mark is unreadable if it is neither whole nor empty. It is read more than once, because
/// another process may be writing it.
bool is_unreadable_mark(rt::File& file) {
  constexpr int kReads = 3;
  for (int i = 0; i < kReads; ++i) {
    RecordBytes bytes{};
    Result<std::size_t> got = file.read_at(0, bytes);
    if (!got || *got == 0 || (*got == bytes.size() && decode_mark(bytes))) return false;
  }
  return true;
}

// Writes the same bytes again, so that the sync that follows is about them. They are verified from
// the very buffer that is written: a page whose write-back failed may have been dropped since the
// scan, and then the disk's old bytes would be read here.
Result<void> rewrite(FileSegment& segment, SegmentSalt salt, std::uint64_t begin,
                     std::uint64_t end) {
  while (begin < end) {
    std::uint64_t bytes = std::min<std::uint64_t>(end - begin, kFileScanBytes);
    Buffer buffer = Buffer::make(narrow<std::size_t>(bytes));
    Result<std::size_t> got = segment.file->read_at(begin, buffer.data());
    if (!got) return std::unexpected(std::move(got).error());
    ParsedFrame parsed = parse_frame(buffer.data().first(*got));
    if (parsed.state == FrameState::cut_off && parsed.header.frame_bytes() > bytes &&
        parsed.header.frame_bytes() <= end - begin) {
      buffer = Buffer::make(narrow<std::size_t>(parsed.header.frame_bytes()));
      got = segment.file->read_at(begin, buffer.data());
      if (!got) return std::unexpected(std::move(got).error());
    }
    const Bytes frames = whole_frames(buffer.data().first(*got), salt);
    if (frames.empty())
      return fail(ErrorCode::corrupt,
                  "a write of byte " + std::to_string(begin) + " was lost by the disk");
    WEIR_TRY(segment.file->write_at(begin, std::span(&frames, 1)));
    begin += frames.size();
  }
  return {};
}

}  // namespace

// Opening a log creates the mark, and makes its name durable, before any segment can be made. So a
// missing one was taken away, and with it the knowledge of how far the log was durable: a log that
// was cut would pass for one with a torn end. One that cannot be read may be what a power loss left
// of a write.
Result<void> Durability::check_mark(Logger& logger) {
  if (!directory_.options().sync) return {};  // Without syncs a power loss may take the name, too.
  Result<std::unique_ptr<rt::File>> mark =
      directory_.files().open(directory_.path_of("mark"), rt::OpenMode::read);
  if (mark && is_unreadable_mark(**mark))
    logger.warn("file_log_mark_unreadable",
                {{"file", directory_.path_of("mark")},
                 {"advice",
                  "it says how far the log was durable; if this was no power loss, compare the "
                  "log with a copy, for an end that was cut off goes unnoticed now"}});
  if (mark || !mark.error().is(ErrorCode::not_found)) return {};
  Result<std::vector<Position>> listed = directory_.list_segments();
  if (!listed) return std::unexpected(std::move(listed).error());
  if (listed->empty()) return {};
  return fail(ErrorCode::configuration,
              "file log " + directory_.path() +
                  " has segment files but no file `mark`, which says how far they were durable; it "
                  "was deleted, or left out of a copy. Put the whole directory back from one copy. "
                  "If the segment files are certainly whole, make an empty file " +
                  directory_.path_of("mark") + " and start again");
}

Result<void> Durability::open_mark() {
  Result<std::unique_ptr<rt::File>> file =
      directory_.files().open(directory_.path_of("mark"), rt::OpenMode::create_or_open);
  if (!file) return with_context(std::move(file).error(), "file log");
  mark_file_ = std::move(*file);
  return {};
}

std::optional<Mark> Durability::read_mark() {
  RecordBytes bytes;
  Result<std::size_t> got = mark_file_->read_at(0, bytes);
  if (!got || *got != bytes.size()) return std::nullopt;
  return decode_mark(bytes);
}

void Durability::apply_mark(FileSegment& segment) {
  std::optional<Mark> mark = read_mark();
  if (!mark || mark->segment != segment.index.first || segment.index.salt != mark->salt) return;
  segment.name_durable = true;
  segment.durable_end =
      std::max(segment.durable_end.load(), std::min(mark->durable_end, segment.index.end));
}

bool Durability::is_durable(const FileSegment& segment, std::uint64_t target) const {
  return !directory_.options().sync || segment.durable_end >= target;
}

Result<bool> Durability::try_rewrite(SyncPlan& plan) {
  std::uint64_t begin = plan.durable_end;
  // Another broker may have synced its entries since we saw them.
  std::optional<Mark> mark = read_mark();
  if (mark && mark->segment == plan.first && mark->salt == plan.salt) {
    plan.name_durable = true;
    begin = std::max(begin, std::min(mark->durable_end, plan.end));
  }
  plan.marked = begin == plan.end;
  if (begin >= plan.own_begin) return true;
  // Without the lock, another broker could cut a frame whose page was lost and put an entry of its
  // own there, between our read and our write.
  Result<std::optional<HeldLock>> lock = directory_.try_lock();
  if (!lock) return std::unexpected(std::move(lock).error());
  if (!lock->has_value()) return false;
  WEIR_TRY(rewrite(*plan.segment, plan.salt, begin, plan.own_begin));
  return true;
}

Result<void> Durability::sync(const SyncPlan& plan) {
  if (plan.marked) return {};
  FileSegment& segment = *plan.segment;
  if (!plan.name_durable) WEIR_TRY(directory_.sync_names());
  WEIR_TRY(segment.file->sync());
  // The segment itself may rightly be gone by now, if it was closed meanwhile; `lock` never is.
  WEIR_TRY(directory_.check_in_place());
  // An older segment's mark must not replace a newer one's. The write may fail: it is a hint.
  if (!plan.is_tail) return {};
  RecordBytes mark = encode_mark({plan.first, plan.salt, plan.end});
  Bytes part(mark);
  std::ignore = mark_file_->write_at(0, std::span(&part, 1));
  return {};
}

void Durability::finish_sync(const SyncPlan& plan, bool succeeded) {
  FileSegment& segment = *plan.segment;
  if (succeeded) {
    segment.name_durable = true;
    segment.durable_end = std::max(segment.durable_end.load(), plan.end);
    return;
  }
  // Nothing is known about any byte that was not durable before.
  segment.own_begin = segment.index.end;
  segment.doubtful = true;
}

Result<void> Durability::sync_files(const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    Result<std::unique_ptr<rt::File>> file =
        directory_.files().open(path, rt::OpenMode::read_write);
    if (!file && file.error().is(ErrorCode::not_found)) continue;
    if (!file) return with_context(std::move(file).error(), "file log");
    WEIR_TRY((*file)->sync());
  }
  return {};
}

}  // namespace weir::commitlog
