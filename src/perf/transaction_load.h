// TransactionLoad: transactional producers, each of which commits one transaction after the other.
//
// A producer sends the records of a transaction at once, waits until they are acknowledged, and
// commits. The latency counts from when the transaction was due until the commit is answered; the
// commit is also timed alone. The first error ends the run, and no transaction is left open if the
// cluster can still be told.
//
// Tests: load_test.cc.
#pragma once

#include <deque>
#include <optional>

#include "client/producer.h"
#include "perf/load.h"

namespace weir::perf {

class TransactionLoad final : private client::DeliveryListener {
 public:
  /// The producers open their own connections with the options of this cluster, and stop when it is
  /// shut.
  struct World {
    client::Cluster& cluster;
    rt::Network& network;
  };
  /// The arguments outlive the load. `options.transactions` must be set.
  TransactionLoad(World world, const ProduceOptions& options);

  /// Runs the load, once. Errors: those of client::Producer.
  rt::Task<Result<Outcome>> run();

 private:
  struct Sender {
    Sender(TransactionLoad& load, std::size_t number);
    client::Cluster cluster;
    client::Producer producer;
  };

  rt::Task<void> prepare();
  rt::Task<void> work(client::Producer& producer);
  rt::Task<Result<void>> transact(client::Producer& producer, MonoTime due);
  client::OutgoingRecord next_record(MonoTime due);
  void on_delivery(const Delivery& delivery) override;
  bool goes_on() const { return !failure_ && !world_.cluster.is_shut(); }

  World world_;
  const ProduceOptions& options_;
  const TransactionPlan& plan_;
  rt::Loop& loop_;
  Payload payload_;
  rt::SeededRandom random_;
  std::deque<Sender> senders_;
  MonoTime begun_;
  std::uint64_t transactions_begun_ = 0;
  Outcome outcome_;
  LatencyHistogram commits_;
  std::optional<Error> failure_;
};

}  // namespace weir::perf
