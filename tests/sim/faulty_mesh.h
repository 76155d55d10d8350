// FaultyMesh: the mesh of one broker process, with the faults that hit one message and not a whole
// connection. Those of connections are the simulated network's.
#pragma once

#include <functional>
#include <optional>

#include "peers/mesh.h"
#include "rt/scope.h"
#include "rt/sim/node.h"
#include "tests/sim/weather.h"

namespace weir::sim {

/// How messages between brokers fare at present. Rates are per million messages.
struct MessageWeather {
  /// The rate of messages without an answer that are dropped.
  std::uint32_t lost_ppm = 0;
  /// The handler has done its work, and its answer is held back.
  Lag answer_lag;
  /// An offer arrives a second time, so much later.
  Lag repeat_lag;
  /// The rate of flushes in which a bit of the records flips on the way to their packer.
  std::uint32_t damaged_ppm = 0;

  /// An ambush strikes the next broker that plays a role, whoever that is.
  struct Ambush {
    /// The victim is about to send an entry, or has just received a message of another kind.
    peers::Kind kind;
    /// It may not end the process at once, for the process is running.
    std::function<void(const rt::sim::SimNode& victim)> strike;
  };
  std::optional<Ambush> ambush;
};

class FaultyMesh final : public peers::Mesh {
 public:
  /// The arguments outlive the mesh.
  FaultyMesh(peers::Mesh& inner, rt::sim::SimNode& node, MessageWeather& weather)
      : inner_(inner), node_(node), weather_(weather), stopped_(node.loop()), scope_(node.loop()) {}

  void serve(peers::Kind kind, Handler handler) override;
  void start(peers::Directory& directory) override { inner_.start(directory); }
  rt::Task<Result<SharedBytes>> call(Incarnation to, peers::Kind kind, BytesChain message,
                                     MonoTime deadline) override {
    return inner_.call(to, kind, std::move(message), deadline);
  }
  void tell(Incarnation to, peers::Kind kind, BytesChain message) override;
  bool reachable(Incarnation broker) const override { return inner_.reachable(broker); }
  bool keep_link(Incarnation broker) override { return inner_.keep_link(broker); }
  void stop() override;
  rt::Task<void> join() override;

 private:
  rt::Task<Result<BytesChain>> handle(peers::Kind kind, Handler handler, Incarnation from,
                                      SharedBytes message);
  rt::Task<void> repeat(Handler handler, Incarnation from, SharedBytes message, Duration after);
  void spring_ambush(peers::Kind kind);

  peers::Mesh& inner_;
  rt::sim::SimNode& node_;
  MessageWeather& weather_;
  bool stopping_ = false;
  rt::Event stopped_;
  rt::Scope scope_;
};

}  // namespace weir::sim
