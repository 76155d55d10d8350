// Broker configs of Apache Kafka 4.4.0 for transactions and idempotent producers.
#include "broker/config/tables.h"

namespace weir::broker::config {

using namespace checks;

constexpr ConfigDef kBrokerTransactionRows[] = {
    {"add.partitions.to.txn.retry.backoff.max.ms", ConfigType::int32, "100", at_least(0),
     Change::never, "",
     "Longest pause between tries of the broker to add a partition to a transaction."},
    {"add.partitions.to.txn.retry.backoff.ms", ConfigType::int32, "20", at_least(1), Change::never,
     "", "First pause between tries of the broker to add a partition to a transaction."},
    {"producer.id.expiration.ms", ConfigType::int32, "86400000", at_least(1), Change::cluster_wide,
     "", "Silence after which the state of a producer is forgotten."},
    {"transaction.abort.timed.out.transaction.cleanup.interval.ms", ConfigType::int32, "10000",
     at_least(1), Change::never, "", "How often transactions that ran out of time are looked for."},
    {"transaction.max.timeout.ms", ConfigType::int32, "900000", at_least(1), Change::never, "",
     "Longest transaction time-out that a client may ask for."},
    {"transaction.partition.verification.enable", ConfigType::boolean, "true", any(),
     Change::cluster_wide, "",
     "Whether a produce checks that its partition belongs to the transaction."},
    {"transaction.remove.expired.transaction.cleanup.interval.ms", ConfigType::int32, "3600000",
     at_least(1), Change::never, "", "How often expired transactional ids are looked for."},
    {"transaction.state.log.load.buffer.size", ConfigType::int32, "5242880", at_least(1),
     Change::never, "", "Read size when Kafka loads transaction state."},
    {"transaction.state.log.min.isr", ConfigType::int32, "2", at_least(1), Change::never, "",
     "Replicas that must have transaction state."},
    {"transaction.state.log.num.partitions", ConfigType::int32, "50", at_least(1), Change::never,
     "", "Partitions of Kafka's topic of transactions. weir has no such topic."},
    {"transaction.state.log.replication.factor", ConfigType::int16, "3", at_least(1), Change::never,
     "", "Replication of Kafka's topic of transactions. weir has no such topic."},
    {"transaction.state.log.segment.bytes", ConfigType::int32, "104857600", at_least(1),
     Change::never, "", "Segment size of Kafka's topic of transactions. weir has no such topic."},
    {"transaction.two.phase.commit.enable", ConfigType::boolean, "false", any(), Change::never, "",
     "Whether clients may take part in two-phase commits."},
    {"transactional.id.expiration.ms", ConfigType::int32, "604800000", at_least(1), Change::never,
     "", "How long an unused transactional id is remembered."},
};
Defs broker_transaction_defs() { return kBrokerTransactionRows; }

}  // namespace weir::broker::config
