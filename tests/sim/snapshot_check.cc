#include "tests/sim/snapshot_check.h"

#include "objstore/decorator_impl.h"
#include "state/snapshot/snapshot.h"

namespace weir::sim {

void SnapshotCheck::load(const objstore::Request& request) {
  const auto state = state::load_snapshot(request.body.flatten());
  if (state)
    checker_.digest(request.name, state->position().value_or(Position(0)), state->digest());
  else
    checker_.report(Violation::unloadable, request.name + ": " + weir::describe(state.error()));
}

template <class T>
rt::Task<Result<T>> SnapshotCheck::around(objstore::Request request) {
  if (is_put(request.verb) && request.name.starts_with("snapshot/")) load(request);
  return objstore::send<T>(inner(), std::move(request));
}

}  // namespace weir::sim

template class weir::objstore::Decorator<weir::sim::SnapshotCheck>;
