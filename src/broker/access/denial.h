// A denial is never said from a stale state: another broker may just have granted the right, and
// clients give up on a denial. Handlers decide at once, so the proof comes afterwards.
// Tests: handlers/acls_test.cc.
#pragma once

#include <cstdint>

#include "api/security.h"
#include "broker/broker.h"

namespace weir::broker {

/// Rises with every change of an ACL, of the super users, or of whether rights are checked.
std::uint64_t rights_version(const api::SecurityApi& security);

/// Takes the reply to a request that was denied something, on the lane. Returns it if a barrier
/// shows that the rights have not changed since. Otherwise the connection is closed, as if the
/// answer had been lost, so that the client asks again.
rt::Task<Reply> confirm_denial(Broker& broker, const RequestContext& context, Reply reply);

}  // namespace weir::broker
