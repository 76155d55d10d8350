// TransactionsFixture: steered brokers, and short words for the steps of a transactional client.
#pragma once

#include "engine/testing/steered_cluster.h"
#include "engine/testing/transaction_client.h"

namespace weir::engine::testing {

class TransactionsFixture : public SteeredCluster {
 protected:
  SteeredBroker& broker(const std::string& host) { return steered(quick_options(host)); }
  /// A broker that reads the log only when a request makes it.
  SteeredBroker& sleepy_broker(const std::string& host) {
    Options options = quick_options(host);
    options.poll_busy = options.poll_quiet = options.poll_alone = options.tail_check = 1h;
    options.session_timeout = 1h;
    return steered(options);
  }
  template <class T>
  T on(SteeredBroker& broker, rt::Task<T> task) {
    return get(node(broker.host), std::move(task));
  }
  static const state::State& state_of(SteeredBroker& broker) { return broker->follower().state(); }
  api::PartitionInfo info(SteeredBroker& broker, api::PartitionRef at) {
    EXPECT_TRUE(on(broker, broker->barrier(soon(broker.host))).has_value());
    return state_of(broker).partition(at).value();
  }
  static api::TransactionState state_of(SteeredBroker& broker, const TransactionClient& client) {
    return broker->transactions()->describe(client.claim.id).value().state;
  }
};

}  // namespace weir::engine::testing
