// The limits of the commands.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace weir::cli {

inline constexpr std::size_t kInputReadBytes = 64u << 10;
/// A longer line of input is an error, not a record.
inline constexpr std::size_t kLineBytesMax = 64u << 20;
/// Output is handed to the system in pieces of this size.
inline constexpr std::size_t kOutputBufferBytes = 64u << 10;
/// A longer wait is explained. More than the three seconds that a new group waits for members.
inline constexpr Duration kSilenceMax = 5s;
/// The longest wait for optional details, such as the sizes of topics.
inline constexpr Duration kExtrasWaitMax = 5s;
/// A longer transactional id is cut short in tables, and left out of suggested commands.
inline constexpr std::size_t kShownIdBytesMax = 120;
/// One command creates at most this many ACLs.
inline constexpr std::size_t kAclsPerCommandMax = 100'000;

}  // namespace weir::cli
