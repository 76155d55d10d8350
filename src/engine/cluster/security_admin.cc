#include "engine/cluster/security_admin.h"

#include "engine/log/outcomes.h"
#include "state/commands/change_security.h"

namespace weir::engine {

using state::command::ChangeSecurity;

rt::Task<api::Outcome> SecurityAdmin::change(api::SecurityChange change, MonoTime deadline) {
  // Below its level the command is not offered at all, so that no secret gets into the log in vain.
  auto level_is_low = [this] {
    return follower_.state().level().value < ChangeSecurity::kVersionMin;
  };
  if (level_is_low()) {
    auto proved = co_await follower_.barrier(deadline);
    if (!proved) co_return api::Outcome{.failure = proved.error()};
    if (level_is_low()) co_return api::Outcome{.refusal = api::Refusal::unsupported_level};
  }
  ChangeSecurity command;
  for (const api::SecurityChange::Guard& guard : change.guards)
    command.guards.push_back({static_cast<std::int8_t>(guard.kind), guard.version});
  for (const api::SecurityChange::Write& write : change.writes) {
    auto& out = command.writes.emplace_back();
    out.kind = static_cast<std::int8_t>(write.kind);
    out.key = SharedBytes::copy_of(as_bytes(write.key));
    if (write.value) out.value = SharedBytes::copy_of(as_bytes(*write.value));
  }
  co_return sole_outcome(co_await proposer_.propose(make_proposal(command), deadline));
}

}  // namespace weir::engine
