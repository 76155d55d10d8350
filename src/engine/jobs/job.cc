#include "engine/jobs/job.h"

#include "api/preferred_broker.h"

namespace weir::engine {

bool is_mine(const CoreJobContext& context, Bytes what) {
  return api::is_preferred(context.state().brokers(), context.proposer.incarnation(), what);
}

bool is_mine(const CoreJobContext& context, std::string_view what) {
  return is_mine(context, as_bytes(what));
}

bool is_mine(const CoreJobContext& context, const api::PartitionRef& at) {
  return is_mine(context, Bytes(api::partition_key(at)));
}

Position noted_floor(const state::State& state) {
  const auto& noted = state.noted_snapshots();
  return noted.size() < 2 ? Position(0) : noted[noted.size() - 2].position.next();
}

}  // namespace weir::engine
