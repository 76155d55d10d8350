// HostedEngine: an engine as the process sees it, which starts and stops it. Clients see `api`.
//
// engine/cluster/cluster_core.h says what each call does.
// Tests: end to end only, in tests/e2e and tests/gateway.
#pragma once

#include <string>
#include <utility>

#include "api/engine.h"
#include "base/decision_ring.h"

namespace weir::app {

class HostedEngine {
 public:
  virtual ~HostedEngine() = default;

  virtual api::Engine& api() = 0;
  virtual rt::Task<Result<void>> start(MonoTime deadline) = 0;
  virtual void will_stop() = 0;
  virtual rt::Task<void> stop(MonoTime deadline) = 0;
  virtual rt::Task<void> halted() = 0;
  virtual std::string halt_reason() = 0;
  virtual std::string commit_trouble() = 0;
  virtual bool founded() = 0;
  virtual Incarnation incarnation() = 0;
  virtual const DecisionRing& decisions() = 0;
};

/// Owns an engine of either kind.
template <class Engine>
class Hosted final : public HostedEngine {
 public:
  template <class Options>
  Hosted(const Engine::Parts& parts, Options options) : engine_(parts, std::move(options)) {}

  Engine& api() override { return engine_; }
  rt::Task<Result<void>> start(MonoTime deadline) override { return engine_.start(deadline); }
  void will_stop() override { engine_.will_stop(); }
  rt::Task<void> stop(MonoTime deadline) override { return engine_.stop(deadline); }
  rt::Task<void> halted() override { return engine_.halted(); }
  std::string halt_reason() override { return engine_.halt_reason(); }
  std::string commit_trouble() override { return engine_.commit_trouble(); }
  bool founded() override { return engine_.founded(); }
  Incarnation incarnation() override {
    if constexpr (requires { engine_.incarnation(); })
      return engine_.incarnation();
    else
      return engine_.proposer().incarnation();
  }
  const DecisionRing& decisions() override { return engine_.decisions(); }

 private:
  Engine engine_;
};

}  // namespace weir::app
