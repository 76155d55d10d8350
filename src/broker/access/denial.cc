#include "broker/access/denial.h"

#include <utility>

namespace weir::broker {
namespace {

constexpr Duration kProofMax = 10s;

}  // namespace

std::uint64_t rights_version(const api::SecurityApi& security) {
  return security.version(api::SecurityKind::rights) + security.version(api::SecurityKind::acl);
}

rt::Task<Reply> confirm_denial(Broker& broker, const RequestContext& context, Reply reply) {
  if (reply.kind != Reply::Kind::frame) co_return reply;
  co_await rt::resume_on(broker.loop());
  const Result<void> proved = co_await broker.engine().barrier(broker.loop().now() + kProofMax);
  const bool holds = proved && rights_version(broker.engine().security()) == context.denied_by;
  co_await rt::resume_on(*context.connection.lane);
  if (holds) co_return reply;
  co_return Reply::close("a right was missing, but may have been granted meanwhile");
}

}  // namespace weir::broker
