// OldWriter: a producer behind an old gateway. It reads the last batch of a stream, stamps the
// offsets that follow, and publishes without a condition, so its offsets may be taken by then.
//
// What it is told was stored must be served once, at any offset and in any order.
#pragma once

#include <string>

#include "nats/jetstream.h"
#include "tests/sim/client.h"
#include "tests/sim/gateway/nats_cluster.h"

namespace weir::sim {

class OldWriter final : public Client {
 public:
  /// The writer belongs to the process `node`, and has a connection of its own.
  OldWriter(Cluster& cluster, rt::sim::SimNode& node, PartitionRef at, std::string stream);

  rt::Task<void> run() override;
  void finish() override { finishing_ = true; }
  bool done() const override { return done_; }
  std::string describe() const override { return "the old gateway of " + stream_; }

 private:
  rt::Task<void> write();

  Cluster& cluster_;
  rt::sim::SimNode& node_;
  std::string stream_;
  NullLogger logger_;
  std::unique_ptr<nats::Client> client_;
  nats::JetStream jetstream_{*client_};
  Checker::Run run_;
  bool finishing_ = false;
  bool done_ = false;
};

}  // namespace weir::sim
