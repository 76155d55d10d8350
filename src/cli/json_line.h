// One JSON value per line: what `--output json` prints.
//
// Tests: commands_test.cc.
#pragma once

#include <boost/json/fwd.hpp>
#include <string_view>

#include "cli/session.h"

namespace weir::cli {

/// Bytes that are no UTF-8 become U+FFFD.
boost::json::string json_text(std::string_view value);
/// Errors: as Console::out.
Result<void> print_json(Session& session, const boost::json::object& object);

}  // namespace weir::cli
