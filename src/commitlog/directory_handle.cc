#include "commitlog/directory_handle.h"

#include <span>

#include "commitlog/file_segment.h"

namespace weir::commitlog {

Result<void> DirectoryHandle::make() {
  Result<void> made = files_.make_directories(path());
  if (!made) return with_context(std::move(made).error(), "file log");
  for (std::size_t end = path().rfind('/'); options_.sync && end != 0 && end != std::string::npos;
       end = path().rfind('/', end - 1)) {
    Result<void> synced = files_.sync_directory(path().substr(0, end));
    // A parent that may not be opened, or whose file system has no syncs, was there before us.
    if (synced) continue;
    if (!synced.error().is(ErrorCode::unavailable) && !synced.error().is(ErrorCode::out_of_space))
      break;
    return with_context(std::move(synced).error(), "file log");
  }
  return {};
}

Result<void> DirectoryHandle::open_lock() {
  Result<std::unique_ptr<rt::File>> file =
      files_.open(path_of("lock"), rt::OpenMode::create_or_open);
  if (!file) return with_context(std::move(file).error(), "file log");
  lock_file_ = std::move(*file);
  return {};
}

Result<std::optional<HeldLock>> DirectoryHandle::try_lock() {
  Result<bool> locked = lock_file_->try_lock_exclusive();
  if (!locked) return with_context(std::move(locked).error(), "file log");
  if (!*locked) return std::nullopt;
  HeldLock held(*lock_file_);
  WEIR_TRY(check_in_place());
  return held;
}

Result<void> DirectoryHandle::check_named(rt::File& file, const std::string& name) const {
  Result<bool> named = file.is_named();
  if (!named) return with_context(std::move(named).error(), "file log");
  if (*named) return {};
  return fail(ErrorCode::not_found,
              "file log " + options_.directory + ": " + name +
                  " was removed or replaced under this broker; what it still has open is no longer "
                  "the store. Stop all brokers of this directory, put the directory back as it was "
                  "(or accept what is there now), and start them again");
}

Result<std::vector<Position>> DirectoryHandle::list_segments() {
  Result<std::vector<rt::FileSystem::Item>> items = files_.list(path());
  if (!items) return with_context(std::move(items).error(), "file log");
  std::vector<Position> firsts;
  for (const rt::FileSystem::Item& item : *items)
    if (std::optional<Position> first = position_of_segment_file(item.name))
      firsts.push_back(*first);
  return firsts;
}

Result<void> DirectoryHandle::sync_names() {
  if (!options_.sync) return {};
  return files_.sync_directory(path());
}

Result<void> DirectoryHandle::publish(const NewFile& file, Bytes content) {
  const std::string temporary = path_of(file.temporary);
  std::ignore = files_.remove(temporary);  // A crash may have left one.
  Result<std::unique_ptr<rt::File>> made = files_.open(temporary, rt::OpenMode::create_new);
  if (!made) return with_context(std::move(made).error(), "file log");
  Result<void> done = (*made)->write_at(0, std::span(&content, 1));
  if (done && options_.sync) done = (*made)->sync();
  if (done) done = files_.rename(temporary, path_of(file.name));
  if (done) done = sync_names();
  if (done) return {};
  std::ignore = files_.remove(temporary);
  return with_context(std::move(done).error(), "file log");
}

}  // namespace weir::commitlog
