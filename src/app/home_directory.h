// Where files with credentials are looked for. A system service may run without HOME.
#pragma once

#include "objstore/url.h"

namespace weir::app {

/// `environment`, with HOME from the password database if it has none and the user is known there.
objstore::Variables with_home(objstore::Variables environment);

}  // namespace weir::app
