// How a snapshot lies in the store: one object, or several if it is larger than an object may be.
//
// An object of exactly the greatest size says that another follows: NAME, NAME.1, NAME.2, and so
// on. NAME is written last, so whoever finds it finds the rest. docs/formats/snapshot.md.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "objstore/limits.h"
#include "objstore/object_store.h"

namespace weir::engine {

inline constexpr std::size_t kSnapshotPartBytes = objstore::kObjectBytesMax;

std::string snapshot_name(Position at, Incarnation writer, std::uint64_t counter);
/// Returns a name that sorts after those of all snapshots before `at`, and before all others.
std::string snapshot_names_from(Position at);
/// Tells whether this object continues another one.
bool is_snapshot_part(std::string_view name);

/// Lists the objects of all snapshots, newest first. All calls below pass on the store's errors.
rt::Task<Result<std::vector<std::string>>> list_snapshots(objstore::ObjectStore& store);
rt::Task<Result<void>> put_snapshot(objstore::ObjectStore& store, std::string name,
                                    BytesChain bytes, std::size_t part_bytes = kSnapshotPartBytes);
/// Reads a snapshot as one piece per object. Fails with not_found if one of them is absent.
rt::Task<Result<BytesChain>> get_snapshot_parts(objstore::ObjectStore& store, std::string name,
                                                std::size_t part_bytes = kSnapshotPartBytes);
/// Reads a snapshot into one block of memory.
rt::Task<Result<SharedBytes>> get_snapshot(objstore::ObjectStore& store, std::string name);

}  // namespace weir::engine
