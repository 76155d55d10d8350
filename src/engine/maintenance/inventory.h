// Inventory: the objects of a bucket by what their names say they are.
//
// Names are contracts (docs/formats/), so a listing alone tells segments, snapshots and log entries
// apart. A listing is a picture of no single moment: brokers write and delete meanwhile, and
// whoever uses it asks again before calling something missing.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "objstore/object_store.h"
#include "rt/task.h"

namespace weir::engine {

enum class ObjectKind : std::uint8_t {
  segment,
  snapshot,
  log_entry,      // one object per entry
  log_file,       // what else a commit log keeps below its prefix: floor, files of the file log
  probe,          // the start-up probe's mark, or what a probe that was cut off left behind
  snapshot_part,  // continues a snapshot that is larger than an object may be
  note,           // what maintenance writes down for later brokers
  foreign,        // nothing that weir writes
};
std::string_view to_string(ObjectKind kind);

/// What a name says.
struct ObjectIdentity {
  ObjectKind kind = ObjectKind::foreign;
  /// The position of a snapshot or a log entry, or the one at which a segment was born.
  Position position;
  /// Only segments and snapshots have a writer and a counter.
  Incarnation writer;
  std::uint64_t counter = 0;
};
/// Parses any name. One that is not exactly as weir writes it is foreign.
ObjectIdentity identify(std::string_view name);

struct ListedObject {
  std::string name;
  std::uint64_t bytes = 0;
  ObjectIdentity identity;
};

struct Inventory {
  /// Objects are sorted by name, so that output does not depend on the order of a listing.
  std::map<std::string, ListedObject> objects;
  /// Highest log entry that is an object of its own.
  std::optional<Position> last_entry;

  void add(std::string name, std::uint64_t bytes);
};

/// Lists everything below `prefix`. Fails if the store does.
rt::Task<Result<Inventory>> take_inventory(objstore::ObjectStore& store, std::string prefix = "");

}  // namespace weir::engine
