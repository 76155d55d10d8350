// Bystanders: the clients beside the applications, which repeat one step until they are finished.
#pragma once

#include <string>

#include "tests/sim/client.h"
#include "tests/sim/transactions/consumer.h"

namespace weir::sim {

enum class Role : std::uint8_t {
  reader,         // polls all partitions, and often goes back to what merges are working on
  surveyor,       // takes cuts
  plain_writer,   // writes to the ledger without a transaction, and never repeats
  administrator,  // aborts the oldest open transaction
};

class Bystander final : public Client {
 public:
  Bystander(Scene& scene, Role role);

  rt::Task<void> run() override;
  void finish() override { finishing_ = true; }
  bool done() const override { return done_; }
  std::string describe() const override;

 private:
  rt::Task<void> read();
  rt::Task<void> survey();
  rt::Task<void> write_plain();
  rt::Task<void> abort_oldest();

  Scene& scene_;
  Role role_;
  Caller caller_;
  CommittedConsumer consumer_;
  bool finishing_ = false;
  bool done_ = false;
};

}  // namespace weir::sim
