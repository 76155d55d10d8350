// PageCursor: where a page of a long list begins, as the query of its address says.
//
// Tests: stream_pages_test.cc.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"
#include "http/message.h"

namespace weir::admin {

struct PageCursor {
  /// The page begins with the first name that is not less than this.
  std::string from = {};
  /// So many names are passed over from there, because a long name does not fit into an address.
  std::size_t skip = 0;
  /// So many partitions of the first name were on earlier pages.
  std::size_t item = 0;
  std::size_t limit = 0;
};

/// Errors: invalid_argument, with what would be right.
Result<PageCursor> read_cursor(const http::Request& request);
std::string address_of(std::string_view path, const PageCursor& cursor);

}  // namespace weir::admin
