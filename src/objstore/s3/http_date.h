// Points in time as HTTP writes them.
//
// Tests: answer_error_test.cc.
#pragma once

#include <optional>
#include <string_view>

#include "base/time.h"

namespace weir::objstore::s3 {

/// Parses a date such as "Fri, 24 May 2013 00:00:00 GMT" (RFC 9110); returns nothing for any other
/// form.
std::optional<WallMillis> parse_http_date(std::string_view text);

}  // namespace weir::objstore::s3
