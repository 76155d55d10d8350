// The options that suit a kind of store. Brokers start from them, and so does `weir cost`. Pure.
//
// Tested in app/engine_options_test.cc.
#pragma once

#include "engine/options.h"
#include "objstore/price.h"

namespace weir::engine {

/// Sets the defaults for a data store and a log of these kinds.
void suit_stores(objstore::StoreKind store, objstore::StoreKind log, Options& out);

}  // namespace weir::engine
