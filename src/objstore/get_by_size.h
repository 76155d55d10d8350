// Reading a whole object that may be large or damaged, and has checksums of its own.
//
// `get` has the time for an object of the usual size, and gives nothing of one that fails the
// store's checksum. A range has time by its length and comes as it is, so that its reader can say
// what is damaged and go on.
//
// Tests: tests/stores/test_rotten_objects.py.
#pragma once

#include <string>

#include "objstore/object_store.h"

namespace weir::objstore {

/// Reads an object with two requests, one for its size and one for that range. Use it only for
/// objects that are never replaced.
rt::Task<Result<SharedBytes>> get_by_size(ObjectStore& store, std::string name);
/// Tries `get`, and `get_by_size` if that ran out of time or failed the store's checksum.
rt::Task<Result<SharedBytes>> get_even_if_damaged(ObjectStore& store, std::string name);

}  // namespace weir::objstore
