// Telling an object from a page that a proxy sends in its place with status 200.
//
// Taken for the object, such a page would look like damage in the store, or like an entry of the
// commit log where there is none.
//
// Tests: objstore/s3/s3_store_test.cc, objstore/gcs/gcs_store_test.cc.
#pragma once

#include <string_view>

#include "base/result.h"
#include "http/client.h"

namespace weir::objstore {

/// Checks that a successful answer to a read of `name` really holds an object. Errors: unavailable.
Result<void> refuse_foreign_page(const http::ClientResponse& answer, std::string_view name);

}  // namespace weir::objstore
