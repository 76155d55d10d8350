// The two grammars of Kafka's `client.properties`: Java's properties, and JAAS inside one of them.
//
// Errors are invalid_argument. They repeat nothing of the text, which holds passwords.
// Tests: client_properties_test.cc.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace weir::cli {

using Properties = std::map<std::string, std::string, std::less<>>;

/// Reads what java.util.Properties reads: any line ends, continued lines, comments, escapes, and
/// '=', ':' or a blank after the key. The text is UTF-8 and may begin with a byte order mark.
Result<Properties> parse_java_properties(std::string_view text);

/// Returns the options of the one login module in `sasl.jaas.config`, such as "username".
Result<Properties> parse_jaas_options(std::string_view text);

}  // namespace weir::cli
