// LinkMesh: the mesh over connections, one for each broker that we call and each that calls us.
//
// docs/formats/peer-link.md describes what travels. Tested in link_mesh_test.cc.
#pragma once

#include <list>
#include <map>
#include <memory>

#include "base/log.h"
#include "base/memory_pool.h"
#include "base/metrics.h"
#include "peers/guard.h"
#include "peers/inbound.h"
#include "peers/mesh.h"
#include "peers/outbound.h"
#include "rt/scope.h"

namespace weir::peers {

class LinkMesh final : public Mesh {
 public:
  /// All of them outlive the mesh.
  struct Parts {
    rt::Loop& loop;
    rt::Network& network;
    /// It belongs to `loop`, and `stop` closes it.
    rt::Listener& listener;
    Logger& logger;
    Metrics& metrics;
    /// Incoming messages and answers are counted here for as long as their bytes live. One that
    /// does not fit fails its call as `unavailable`.
    MemoryPool& pool;
    Guard& guard;
  };
  explicit LinkMesh(Parts parts);

  void serve(Kind kind, Handler handler) override;
  void start(Directory& directory) override;
  rt::Task<Result<SharedBytes>> call(Incarnation to, Kind kind, BytesChain message,
                                     MonoTime deadline) override;
  void tell(Incarnation to, Kind kind, BytesChain message) override;
  bool reachable(Incarnation broker) const override;
  bool keep_link(Incarnation broker) override;
  void stop() override;
  rt::Task<void> join() override { return scope_.join(); }

 private:
  Result<Outbound*> link_for(Incarnation to, const BytesChain& message);
  rt::Task<Result<SharedBytes>> ask(Incarnation to, Kind kind, BytesChain message,
                                    MonoTime deadline);
  rt::Task<void> run_outbound(Incarnation to, std::unique_ptr<Outbound> link);
  rt::Task<void> accept_all();
  rt::Task<void> run_inbound(std::unique_ptr<rt::Stream> stream);
  void after_admission(const Inbound& link);

  rt::Listener& listener_;
  LinkReport report_;
  LinkParts parts_;
  Admission admission_;
  Handlers handlers_;
  /// The task that runs a link owns it.
  std::map<Incarnation, Outbound*> outbound_;
  /// The oldest connection comes first.
  std::list<Inbound> inbound_;
  rt::Scope scope_;
  bool stopped_ = false;
};

}  // namespace weir::peers
