#include "commitlog/log_tail.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/narrow.h"

namespace weir::commitlog {

Result<void> LogTail::refresh() {
  if (!recovered_ || !parts_.segments.tail()) WEIR_TRY(recover());
  while (SharedSegment last = parts_.segments.tail()) {
    WEIR_TRY(open(*last));
    Result<std::uint64_t> size = last->file->size();
    if (!size) return with_context(std::move(size).error(), "file log");
    WEIR_TRY(scan_appended(*last, *size));
    if (!last->index.sealed) break;
    Result<bool> found = find_successor(*last);
    if (!found) return std::unexpected(std::move(found).error());
    if (!*found) break;
  }
  if (SharedSegment last = parts_.segments.tail())
    WEIR_TRY(parts_.directory.check_named(*last->file, "its last segment file"));
  return parts_.segments.close_removed();
}

// Lists a log that we have not seen before, and checks that its segments, mark and floor agree.
Result<void> LogTail::recover() {
  WEIR_TRY(parts_.segments.list_from(Position(0)));
  const SharedSegment last = parts_.segments.tail();
  std::optional<Mark> mark = parts_.durability.read_mark();
  if (mark && (!last || mark->segment > last->index.first))
    return fail(ErrorCode::corrupt, "file log " + parts_.directory.path() + ": segment file " +
                                        segment_file_name(mark->segment) +
                                        " was durable and is missing");
  Result<Position> floor = parts_.floor.read();
  if (!floor) return std::unexpected(std::move(floor).error());
  if (!last && floor->value != 0)
    return fail(ErrorCode::corrupt, "file log " + parts_.directory.path() + " has the floor " +
                                        std::to_string(floor->value) + " but no segment file");
  if (parts_.directory.options().sync) {
    // No mark vouches for these files, so a broker without syncs may have written them.
    std::vector<std::string> paths =
        parts_.segments.sealed_paths_from(mark ? mark->segment : Position(0));
    if (parts_.floor.seen()) paths.push_back(parts_.floor.path());
    WEIR_TRY(parts_.durability.sync_files(paths));
  }
  recovered_ = true;
  return {};
}

Result<void> LogTail::open(FileSegment& segment) {
  if (segment.file) return {};
  Result<std::unique_ptr<rt::File>> file =
      parts_.directory.files().open(segment.path, rt::OpenMode::read_write);
  if (!file) return with_context(std::move(file).error(), "file log");
  segment.file = std::move(*file);
  return {};
}

// Returns true if there is a later segment, which then is the tail. It usually begins right after
// the seal. If that file is missing, nobody has made it yet or the floor has already passed it.
Result<bool> LogTail::find_successor(FileSegment& tail) {
  Position next = tail.index.next();
  Result<std::unique_ptr<rt::File>> file = parts_.directory.files().open(
      parts_.directory.path_of(segment_file_name(next)), rt::OpenMode::read_write);
  if (!file && !file.error().is(ErrorCode::not_found))
    return with_context(std::move(file).error(), "file log");
  if (file) {
    parts_.segments.add(next)->file = std::move(*file);
  } else {
    WEIR_TRY(parts_.segments.list_from(tail.index.first));
  }
  bool found = parts_.segments.tail().get() != &tail;
  // A segment is durable before its successor is made.
  if (found) tail.durable_end = tail.index.end;
  return found;
}

// Verifies what was appended since we last looked. What is not known to be durable is verified
// anew: if the disk lost a write and another process has cut the remains since, our index is about
// frames that are gone.
Result<void> LogTail::scan_appended(FileSegment& tail, std::uint64_t size) {
  SegmentIndex& index = tail.index;
  bool unmarked_loss = false;
  if (std::optional<Mark> mark = parts_.durability.read_mark(); mark && index.is_meant_by(*mark))
    unmarked_loss = size < mark->durable_end;
  if (size < tail.durable_end || unmarked_loss)
    return fail(ErrorCode::corrupt,
                "file log: " + tail.path + " is shorter than what was durable in it");
  if (size != index.end || tail.doubtful) {
    index.rewind(tail.durable_end);
    Result<ScanStop> stop = scan_frames(*tail.file, size, index);
    if (index.damage_end > tail.durable_end) {
      tail.durable_end = index.damage_end;
      parts_.logger.error("file log: a segment is damaged",
                          {{"file", tail.path}, {"before", index.damage_end}});
    }
    if (!stop) return with_context(std::move(stop).error(), "file log " + tail.path);
    tail.own_begin = index.end;
    tail.doubtful = false;
    if (*stop == ScanStop::damage) WEIR_TRY(cut_torn_write(tail, size));
  }
  parts_.durability.apply_mark(tail);
  if (!parts_.directory.options().sync) tail.durable_end = index.end;
  return {};
}

// Cuts what follows the last whole frame, unless the mark or a later frame says it was durable.
Result<void> LogTail::cut_torn_write(FileSegment& tail, std::uint64_t size) {
  const SegmentIndex& index = tail.index;
  std::optional<Mark> mark = parts_.durability.read_mark();
  bool vouched = mark && index.is_meant_by(*mark) && mark->durable_end > index.end;
  vouched = vouched || tail.durable_end > index.end;
  if (!vouched) {
    Buffer rest =
        Buffer::make(narrow<std::size_t>(std::min(size - index.end, kFileDamageBytesMax)));
    Result<std::size_t> got = tail.file->read_at(index.end, rest.data());
    if (!got) return with_context(std::move(got).error(), "file log " + tail.path);
    TailDamage damage{index.end, index.next(), index.salt.has_value(),
                      index.salt.value_or(SegmentSalt(0))};
    vouched = later_frame_vouches(rest.data().first(*got), damage);
  }
  if (vouched)
    return fail(ErrorCode::corrupt, "file log: the entry at position " +
                                        std::to_string(index.next().value) + " in " + tail.path +
                                        " at byte " + std::to_string(index.end) +
                                        " was durable and is damaged");
  parts_.logger.info("file log: cut a torn write",
                     {{"file", tail.path}, {"at", index.end}, {"bytes", size - index.end}});
  Result<void> cut = tail.file->truncate(index.end);
  if (!cut) return with_context(std::move(cut).error(), "file log");
  return {};
}

Result<void> LogTail::append(FileSegment& tail, FrameKind kind, const BytesChain& payload) {
  SegmentIndex& index = tail.index;
  FrameHeader header;
  header.kind = kind;
  header.position = index.next();
  header.durable_end = parts_.directory.options().sync ? tail.durable_end.load() : 0;
  header.salt = index.salt ? *index.salt : SegmentSalt(salts_.next());
  FrameHeaderBytes bytes = encode_frame_header(header, payload);
  std::vector<Bytes> parts = payload.views();
  parts.insert(parts.begin(), Bytes(bytes));
  Result<void> written = tail.file->write_at(index.end, parts);
  if (!written) {
    // Part of it may be in the file, perhaps all. Only if it is gone again was nothing applied.
    Result<void> cut = tail.file->truncate(index.end);
    tail.doubtful = !cut;
    if (!cut)
      return fail(ErrorCode::unknown_outcome,
                  cut.error().message + ", after " + written.error().message);
    return with_context(std::move(written).error(), "file log");
  }
  header.length = static_cast<std::uint32_t>(payload.size());
  index.add(header);
  return {};
}

Result<void> LogTail::begin_segment(Position first) {
  Result<std::unique_ptr<rt::File>> file = parts_.directory.files().open(
      parts_.directory.path_of(segment_file_name(first)), rt::OpenMode::create_new);
  if (!file) return std::unexpected(std::move(file).error());
  if (SharedSegment last = parts_.segments.tail()) last->durable_end = last->index.end;
  parts_.segments.add(first)->file = std::move(*file);
  return {};
}

}  // namespace weir::commitlog
