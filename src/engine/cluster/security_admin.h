// SecurityAdmin: api/security.h over the commit log. Each change is one command.
//
// Tests: cluster_core_test.cc.
#pragma once

#include "api/security.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"

namespace weir::engine {

class SecurityAdmin final : public api::SecurityApi {
 public:
  SecurityAdmin(Follower& follower, Proposer& proposer)
      : follower_(follower), proposer_(proposer) {}

  const api::SecurityRecords& records(api::SecurityKind kind) const override {
    return follower_.state().security_records(kind);
  }
  std::uint64_t version(api::SecurityKind kind) const override {
    return follower_.state().security_version(kind);
  }
  rt::Task<api::Outcome> change(api::SecurityChange change, MonoTime deadline) override;

 private:
  Follower& follower_;
  Proposer& proposer_;
};

}  // namespace weir::engine
