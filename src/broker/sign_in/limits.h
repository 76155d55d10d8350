// What a client may cost before it has signed in, and how soon it is cut off afterwards.
#pragma once

#include <cstddef>

#include "api/security.h"
#include "base/time.h"

namespace weir::broker {

/// A client sends one request at a time while it signs in. With what is decoded from it, that takes
/// at most twice this.
inline constexpr std::size_t kSignInFrameBytesMax = std::size_t{32} << 10;
/// A new connection has this long to sign in.
inline constexpr Duration kSignInMax = 15s;
/// One step of a sign-in waits at most this long for the store or the workers.
inline constexpr Duration kSignInWaitMax = 5s;
/// A connection may sign in again only this long after it last did so (KIP-368).
inline constexpr Duration kRenewalGapMin = 1s;
/// A longer session would overflow the arithmetic of clients, and ours.
inline constexpr Duration kLifetimeMax = 100 * 365 * 24h;

/// Sign-ins cause a burst of this many barriers, and then one per gap.
inline constexpr int kSignInBarrierBurst = 10;
inline constexpr Duration kSignInBarrierGap = 250ms;
/// While no barrier can be afforded, a state of this age is good enough to let a client in.
inline constexpr Duration kSignInStateAgeMax = 1s;

/// This many results of password checks are kept, of successes and of failures each.
inline constexpr std::size_t kPasswordResultsMax = 10'000;
/// These limit the sign-ins that wait for the workers.
inline constexpr std::size_t kWaitingChecksMax = 4'096;
inline constexpr std::size_t kWaitingChecksPerAddressMax = 256;
/// After a failed check, the next one waits a multiple of the time that it took.
inline constexpr int kRestPerFailedWork = 4;
inline constexpr Duration kRestMax = 50ms;

/// Tokens that fit no known key cause at most one fetch of the issuer's keys in this time.
inline constexpr Duration kKeyFetchGapMin = 2s;
inline constexpr Duration kKeyFetchMax = 10s;
static_assert(kKeyFetchGapMin < kSignInWaitMax);

/// Any user may create delegation tokens, so they must not be able to fill the security records.
inline constexpr std::size_t kTokensMax = 10'000;
inline constexpr std::size_t kTokensPerRequesterMax = 2'500;
/// Owner, requester and renewers of a token may take this much, and all else takes less than 600.
inline constexpr std::size_t kTokenNamesBytesMax = 1'024;
static_assert(kTokensMax * (kTokenNamesBytesMax + 600) < api::kSecurityBytesMax / 2);

/// A broker looks this often for sessions whose credential is gone.
inline constexpr Duration kGrantCheckInterval = 1s;
/// A change that the broker makes by itself may take this long, and is then tried again as late.
inline constexpr Duration kChoreMax = 10s;

}  // namespace weir::broker
