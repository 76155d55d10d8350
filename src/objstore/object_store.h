// ObjectStore: the verbs of an object store that weir needs, and nothing that only one vendor has.
//
// Names are '/'-separated keys (objstore/object_name.h). An object is seen whole or not at all, and
// once `put` has answered, every later `get` on any broker sees it. What the caller may conclude
// from an error is fixed for all drivers:
//
//   unavailable        not applied; the fault may pass
//   out_of_space       not applied
//   configuration      not applied; a person must act
//   too_large          not applied
//   invalid_argument   not applied
//   unknown_outcome    may have been applied, or may still be applied later
//   timed_out          may have been applied, or may still be applied later
//   not_found          the store itself says that the object is absent
//   already_exists     the store itself says that the name is taken
//   precondition       the store itself says that the object lacks the expected etag
//   corrupt            the bytes are not what was written
//
// Correctness and progress never depend on the order of a listing, and equal bodies may have equal
// etags (a content hash), so a body that is compared and swapped carries a nonce.
//
// Ownership: a store outlives every task that it handed out. Each driver says in its header which
// loop its tasks end on. Decorators borrow the store they wrap.
//
// Bodies: an attempt that was given up may read a body long after the task has ended. It holds the
// body's SharedBytes for as long as it does, so the caller may change only memory that nothing else
// refers to. What a read answers belongs to the caller alone, who may write into it.
//
// Tests: conformance_suite.h.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "rt/task.h"

namespace weir::objstore {

struct ObjectInfo {
  std::string name;
  std::uint64_t size = 0;
  /// Identifies this version of the object. Empty in a listing where the store would have to read
  /// the object to tell.
  std::string etag;
};

class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  /// Creates or replaces the object. Returns the etag, or "" where the store would have to read the
  /// body once more to tell.
  virtual rt::Task<Result<std::string>> put(std::string name, BytesChain body) = 0;
  /// Creates the object, or fails with `already_exists` if the name is taken. Returns the etag.
  virtual rt::Task<Result<std::string>> put_if_absent(std::string name, BytesChain body) = 0;
  /// Replaces the object that has `etag`; `precondition` if it has another or is absent. Returns
  /// the new etag.
  virtual rt::Task<Result<std::string>> put_if_match(std::string name, BytesChain body,
                                                     std::string etag) = 0;

  virtual rt::Task<Result<SharedBytes>> get(std::string name) = 0;
  /// Reads exactly `length` bytes from `offset`; fails with `invalid_argument` if the object is too
  /// short.
  virtual rt::Task<Result<SharedBytes>> get_range(std::string name, std::uint64_t offset,
                                                  std::uint64_t length) = 0;
  virtual rt::Task<Result<ObjectInfo>> head(std::string name) = 0;

  struct Page {
    std::vector<ObjectInfo> objects;
    /// The continuation to pass to the next call; empty on the last page.
    std::string next;
  };
  /// Lists one page of the objects whose names begin with `prefix`, in no order. An object that
  /// exists throughout is listed exactly once. A page may be empty although more follow.
  virtual rt::Task<Result<Page>> list(std::string prefix, std::string continuation) = 0;

  using RemoveFailures = std::vector<std::pair<std::string, Error>>;
  /// Deletes the named objects; deleting an absent one succeeds. Returns the names that failed,
  /// with their errors; an error of the whole call says nothing about any of them.
  virtual rt::Task<Result<RemoveFailures>> remove(std::vector<std::string> names) = 0;

  /// Names the store for logs and messages: "file:///srv/weir", without secrets.
  virtual std::string describe() const = 0;
};

}  // namespace weir::objstore
