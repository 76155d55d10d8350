// Limits of the layer `peers`, named with units. docs/formats/peer-link.md states those that the
// other side relies on.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace weir::peers {

inline constexpr std::size_t kMessageBytesMax = std::size_t{17} << 20;
/// A body of this size never lacks room, and no larger one may come before the hello is accepted.
inline constexpr std::size_t kSmallBodyBytes = std::size_t{4} << 10;
/// The reason of a refusal is cut to this length.
inline constexpr std::size_t kReasonBytesMax = 1024;
/// Each kind has a limit of its own on each link, so that no kind can shut out another.
inline constexpr std::size_t kCallsPerKindMax = 64;
/// A message without an answer is dropped while this much of such messages waits to be sent.
inline constexpr std::size_t kTellsWaitingBytesMax = std::size_t{4} << 20;
/// A waiting frame takes about this much memory besides its body.
inline constexpr std::size_t kFrameOverheadBytes = 128;
/// A caller that keeps to its limits never leaves this many answers unread.
inline constexpr std::size_t kAnswersWaitingMax = 1024;
/// When more connections than this have not said who they are, the oldest one is closed.
inline constexpr std::size_t kStrangersMax = 128;

/// A caller that waits asks for a sign of life at each tick.
inline constexpr Duration kTick = 100ms;
inline constexpr int kSilentTicksMax = 3;
/// Connecting, the handshake and the hello together get this many ticks.
inline constexpr int kOpeningTicksMax = 10;
/// A timer that is this late shows that our own loop has stood still.
inline constexpr Duration kStall = 50ms;
/// The called side is more patient than the caller, which then decides.
inline constexpr Duration kStrangerWait = 5s;
/// An idle link compares itself with the directory this often.
inline constexpr Duration kDirectoryCheck = 1s;
/// Callers that the directory does not know make it catch up at most this often.
inline constexpr Duration kRefreshGap = 200ms;
/// The caller closes a link that was not used for this long, the called side after twice as long.
inline constexpr Duration kIdleMax = 10min;
inline constexpr Duration kRetryPauseMin = 5s;
inline constexpr Duration kRetryPauseMax = 1min;
/// After `stop`, what is queued gets this long to leave.
inline constexpr Duration kLastWords = 250ms;
/// The listener rests this long when the process is out of descriptors.
inline constexpr Duration kAcceptPause = 100ms;

/// One reason is logged at most once in this time, and so are this many different ones.
inline constexpr Duration kComplaintGap = 1min;
inline constexpr std::size_t kComplaintsMax = 64;

static_assert(kReasonBytesMax <= kSmallBodyBytes);
static_assert(kAnswersWaitingMax > 8 * kCallsPerKindMax);
static_assert(kRefreshGap < kOpeningTicksMax * kTick && kOpeningTicksMax * kTick < kStrangerWait);

}  // namespace weir::peers
