// FakeSecurity: api/security.h in memory, without limits.
#pragma once

#include <map>
#include <optional>

#include "api/security.h"

namespace weir::broker::testing {

class FakeSecurity final : public api::SecurityApi {
 public:
  /// While this is set, it is the outcome of every change.
  std::optional<api::Outcome> outcome;

  void write(const api::SecurityChange::Write& write) {
    Kind& kind = kinds_[write.kind];
    ++kind.version;
    kind.records.erase(write.key);
    if (write.value) kind.records.emplace(write.key, *write.value);
  }

  const api::SecurityRecords& records(api::SecurityKind kind) const override {
    return kinds_[kind].records;
  }
  std::uint64_t version(api::SecurityKind kind) const override { return kinds_[kind].version; }
  rt::Task<api::Outcome> change(api::SecurityChange change, MonoTime) override {
    if (outcome) co_return *outcome;
    for (const api::SecurityChange::Guard& guard : change.guards)
      if (version(guard.kind) != guard.version)
        co_return api::Outcome{.refusal = api::Refusal::guard_mismatch};
    for (const api::SecurityChange::Write& each : change.writes) write(each);
    co_return api::Outcome{};
  }

 private:
  struct Kind {
    api::SecurityRecords records;
    std::uint64_t version = 0;
  };
  mutable std::map<api::SecurityKind, Kind> kinds_;
};

}  // namespace weir::broker::testing
