#include "cli/json_line.h"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "base/utf8.h"

namespace weir::cli {

boost::json::string json_text(std::string_view value) {
  return boost::json::string(to_utf8(value));
}

Result<void> print_json(Session& session, const boost::json::object& object) {
  return session.console.out(boost::json::serialize(object) + "\n");
}

}  // namespace weir::cli
