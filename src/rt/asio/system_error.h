// From errno to Error.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace weir::rt::asio {

/// The system's sentence for `error`.
std::string system_message(int error);

/// Makes the error of a file call, with the message "what path: reason".
Error file_error(int error, std::string_view what, std::string_view path);

/// Makes the error of a call on a connection, with the message "what: reason". A connection that
/// the other side ended is `closed`, everything else `unavailable`.
Error stream_error(int error, std::string_view what);

}  // namespace weir::rt::asio
