// Makes one broker's state differ from the others', for tests of how that is noticed.
#pragma once

#include "state/state.h"
#include "state/tables.h"

namespace weir::state::testing {

/// Changes a value outside the fold, as faulty memory would. All later digests differ.
inline void damage(State& state) {
  state.tables().edit_meta([](MetaValues& meta) { meta.producer_uses += 1; });
}

}  // namespace weir::state::testing
