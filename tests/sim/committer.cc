#include "tests/sim/committer.h"

#include "tests/sim/limits.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 10s;
/// Clocks that count as right differ by less.
constexpr Duration kClockError = 5s;
using Offsets = Result<std::vector<std::int64_t>>;

std::string group_of(std::int64_t offset) { return "committer-" + std::to_string(offset); }

rt::Task<Offsets> read_offsets(api::Engine& engine, std::vector<std::string> groups) {
  WEIR_CO_TRY(co_await engine.barrier(engine.loop().now() + kTimeOut));
  std::vector<std::int64_t> offsets;
  for (const std::string& group : groups) {
    const auto found = engine.offsets().read_offsets({group, std::nullopt, -1, std::nullopt});
    offsets.push_back(found.offsets.empty() ? -1 : found.offsets.front().offset);
  }
  co_return offsets;
}

}  // namespace

rt::Task<void> Committer::run() {
  while (!finishing_) {
    co_await (caller_.random().below(3) == 0 ? commit() : check());
    co_await rt::sleep_for(caller_.loop(), between(caller_.random(), 1s, 3s));
  }
  done_ = true;
}

rt::Task<void> Committer::commit() {
  using Outcomes = std::vector<api::Outcome>;
  const Commit commit{next_offset_++, caller_.loop().now()};
  Request<Outcomes> request = [at = at_, offset = commit.offset](api::Engine& engine) {
    return engine.offsets().commit_offsets({group_of(offset), "", std::nullopt, -1},
                                           {{at, offset, -1, ""}}, engine.loop().now() + kTimeOut);
  };
  const std::size_t broker = caller_.any_broker();
  const bool judged = !caller_.cluster().is_behind_unnoticed(broker);
  auto answer = co_await caller_.call<Outcomes>(broker, std::move(request), kTimeOut);
  if (judged && answer && answer->front().ok()) acknowledged_.push_back(commit);
}

rt::Task<void> Committer::check() {
  std::vector<std::string> groups;
  groups.reserve(acknowledged_.size());
  for (const Commit& commit : acknowledged_) groups.push_back(group_of(commit.offset));
  Request<Offsets> request = [groups](api::Engine& engine) { return read_offsets(engine, groups); };
  auto answer = co_await caller_.call<Offsets>(caller_.any_broker(), std::move(request), kTimeOut);
  if (!answer || !*answer) co_return;
  const Duration retention = caller_.cluster().options().engine.offsets_retention;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::int64_t found = (**answer)[i];
    const Duration age = caller_.loop().now() - acknowledged_[i].sent;
    const Duration measured_max = age / kAlways * kClockRatePpmMax + kClockError;
    if (found == acknowledged_[i].offset || (found < 0 && measured_max >= retention)) continue;
    caller_.cluster().checker().report(
        Violation::offset_back, groups[i] + " has offset " + std::to_string(found) +
                                    " at the age of " + std::to_string(age / 1s) +
                                    " s; retention is " + std::to_string(retention / 1s) + " s");
  }
}

}  // namespace weir::sim
