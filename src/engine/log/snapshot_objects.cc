#include "engine/log/snapshot_objects.h"

#include <algorithm>

#include "objstore/get_by_size.h"

namespace weir::engine {

namespace {

constexpr std::string_view kPrefix = "snapshot/";
constexpr std::size_t kPositionDigits = 20;

std::string part_name(const std::string& name, std::size_t part) {
  return part == 0 ? name : name + "." + std::to_string(part);
}

/// The last part is shorter than the others, if need be empty.
std::vector<BytesChain> split(const BytesChain& bytes, std::size_t part_bytes) {
  std::vector<BytesChain> parts(1);
  for (const SharedBytes& piece : bytes.parts()) {
    for (std::size_t at = 0; at < piece.size();) {
      const std::size_t size = std::min(piece.size() - at, part_bytes - parts.back().size());
      parts.back().append(piece.slice(at, size));
      at += size;
      if (parts.back().size() == part_bytes) parts.emplace_back();
    }
  }
  return parts;
}

/// Uses the request that is given more time for an object of this size.
rt::Task<Result<SharedBytes>> get_part(objstore::ObjectStore& store, std::string name) {
  auto info = co_await store.head(name);
  if (!info) co_return std::unexpected(info.error());
  if (info->size > objstore::kAttemptGetBytesAssumed)
    co_return co_await store.get_range(std::move(name), 0, info->size);
  co_return co_await objstore::get_even_if_damaged(store, std::move(name));
}

}  // namespace

std::string snapshot_names_from(Position at) {
  const std::string digits = std::to_string(at.value);
  return std::string(kPrefix) + std::string(kPositionDigits - digits.size(), '0') + digits;
}

std::string snapshot_name(Position at, Incarnation writer, std::uint64_t counter) {
  return snapshot_names_from(at) + "-" + writer.hex() + "-" + std::to_string(counter);
}

bool is_snapshot_part(std::string_view name) {
  const std::size_t dot = name.find_last_not_of("0123456789");
  return dot != std::string_view::npos && name[dot] == '.' && dot + 1 < name.size();
}

rt::Task<Result<std::vector<std::string>>> list_snapshots(objstore::ObjectStore& store) {
  std::vector<std::string> names;
  std::string continuation;
  do {
    auto page = co_await store.list(std::string(kPrefix), continuation);
    if (!page) co_return with_context(page.error(), "listing snapshots in " + store.describe());
    for (const objstore::ObjectInfo& object : page->objects) names.push_back(object.name);
    continuation = page->next;
  } while (!continuation.empty());
  std::sort(names.rbegin(), names.rend());
  co_return names;
}

rt::Task<Result<void>> put_snapshot(objstore::ObjectStore& store, std::string name,
                                    BytesChain bytes, std::size_t part_bytes) {
  std::vector<BytesChain> parts = split(bytes, part_bytes);
  for (std::size_t part = parts.size(); part-- > 0;) {
    auto put = co_await store.put(part_name(name, part), std::move(parts[part]));
    if (!put) co_return with_context(put.error(), part_name(name, part));
  }
  co_return Result<void>{};
}

rt::Task<Result<BytesChain>> get_snapshot_parts(objstore::ObjectStore& store, std::string name,
                                                std::size_t part_bytes) {
  BytesChain bytes;
  for (std::size_t part = 0;; ++part) {
    auto read = co_await get_part(store, part_name(name, part));
    if (!read) co_return std::unexpected(read.error());
    bytes.append(*read);
    if (read->size() != part_bytes) co_return bytes;
  }
}

rt::Task<Result<SharedBytes>> get_snapshot(objstore::ObjectStore& store, std::string name) {
  auto parts = co_await get_snapshot_parts(store, std::move(name));
  if (!parts) co_return std::unexpected(parts.error());
  co_return parts->flatten();
}

}  // namespace weir::engine
