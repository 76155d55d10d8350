#include "commitlog/log_floor.h"

#include "commitlog/file_records.h"

namespace weir::commitlog {

Result<Position> LogFloor::read() {
  const bool seen_before = seen_;
  Result<std::unique_ptr<rt::File>> file = directory_.files().open(path(), rt::OpenMode::read);
  if (!file && file.error().is(ErrorCode::not_found)) {
    if (!seen_before) return Position(0);
    return fail(ErrorCode::unavailable,
                "file log: " + path() + " was there and is gone; put the directory back as it was");
  }
  if (!file) return with_context(std::move(file).error(), "file log");
  RecordBytes bytes;
  Result<std::size_t> got = (*file)->read_at(0, bytes);
  if (!got) return with_context(std::move(got).error(), "file log");
  std::optional<Position> floor = decode_floor(Bytes(bytes).first(*got));
  if (!floor) return fail(ErrorCode::corrupt, "file log: " + path() + " is damaged");
  seen_ = true;
  return *floor;
}

Result<void> LogFloor::write(Position to) {
  const RecordBytes bytes = encode_floor(to);
  WEIR_TRY(directory_.publish({.name = "floor", .temporary = "floor.new"}, bytes));
  seen_ = true;
  return {};
}

}  // namespace weir::commitlog
