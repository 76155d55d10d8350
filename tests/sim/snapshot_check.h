// SnapshotCheck: a store that loads every snapshot on its way in, and tells the checker the result.
#pragma once

#include "objstore/decorator.h"
#include "tests/sim/checker.h"

namespace weir::sim {

class SnapshotCheck final : public objstore::Decorator<SnapshotCheck> {
 public:
  /// `inner` and `checker` outlive this store.
  SnapshotCheck(objstore::ObjectStore& inner, Checker& checker)
      : Decorator(inner), checker_(checker) {}

 private:
  friend class objstore::Decorator<SnapshotCheck>;
  template <class T>
  rt::Task<Result<T>> around(objstore::Request request);
  void load(const objstore::Request& request);

  Checker& checker_;
};

}  // namespace weir::sim

extern template class weir::objstore::Decorator<weir::sim::SnapshotCheck>;
