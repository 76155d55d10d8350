#include "objstore/get_by_size.h"

#include <utility>

namespace weir::objstore {

rt::Task<Result<SharedBytes>> get_by_size(ObjectStore& store, std::string name) {
  Result<ObjectInfo> info = co_await store.head(name);
  if (!info) co_return std::unexpected(std::move(info).error());
  co_return co_await store.get_range(std::move(name), 0, info->size);
}

rt::Task<Result<SharedBytes>> get_even_if_damaged(ObjectStore& store, std::string name) {
  Result<SharedBytes> bytes = co_await store.get(name);
  if (!bytes && (bytes.error().is(ErrorCode::corrupt) || bytes.error().is(ErrorCode::timed_out)))
    co_return co_await get_by_size(store, std::move(name));
  co_return bytes;
}

}  // namespace weir::objstore
