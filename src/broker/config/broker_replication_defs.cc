// Broker configs of Apache Kafka 4.4.0 for replicas and their leaders.
#include "broker/config/tables.h"

namespace weir::broker::config {

using namespace checks;

constexpr ConfigDef kBrokerReplicationRows[] = {
    {"alter.log.dirs.replication.quota.window.num", ConfigType::int32, "11", at_least(1),
     Change::never, "", "Samples kept for the quota of moves between log directories."},
    {"alter.log.dirs.replication.quota.window.size.seconds", ConfigType::int32, "1", at_least(1),
     Change::never, "", "Length of a sample for the quota of moves between log directories."},
    {"auto.leader.rebalance.enable", ConfigType::boolean, "true", any(), Change::never, "",
     "Whether leadership is moved back to preferred replicas. weir places leaders by hash."},
    {"default.replication.factor", ConfigType::int32, "1", range(1, INT16_MAX), Change::never, "",
     "Replication factor of topics that name none. Reported back; the object store replicates."},
    {"inter.broker.listener.name", ConfigType::string, nullptr, any(), Change::never, "",
     "Listener over which brokers talk to each other."},
    {"leader.imbalance.check.interval.seconds", ConfigType::int64, "300", at_least(1),
     Change::never, "", "How often Kafka looks for leaders away from their preferred replica."},
    {"min.insync.replicas", ConfigType::int32, "1", at_least(1), Change::cluster_wide, "",
     "Replicas that must have a record; always met. Default for topics."},
    {"num.replica.alter.log.dirs.threads", ConfigType::int32, nullptr, any(), Change::never, "",
     "Threads that move replicas between log directories."},
    {"num.replica.fetchers", ConfigType::int32, "1", at_least(1), Change::cluster_wide, "",
     "Threads that copy from each other broker. weir does not replicate."},
    {"replica.fetch.backoff.ms", ConfigType::int32, "1000", at_least(0), Change::never, "",
     "Pause of a replica after an error."},
    {"replica.fetch.max.bytes", ConfigType::int32, "1048576", at_least(0), Change::never, "",
     "Bytes per partition that a replica asks for."},
    {"replica.fetch.min.bytes", ConfigType::int32, "1", any(), Change::never, "",
     "Least bytes that a replica waits for."},
    {"replica.fetch.response.max.bytes", ConfigType::int32, "10485760", at_least(0), Change::never,
     "", "Most bytes in an answer to a replica."},
    {"replica.fetch.wait.max.ms", ConfigType::int32, "500", any(), Change::never, "",
     "How long a replica's fetch waits."},
    {"replica.high.watermark.checkpoint.interval.ms", ConfigType::int64, "5000", any(),
     Change::never, "", "How often Kafka notes high watermarks on disk."},
    {"replica.lag.time.max.ms", ConfigType::int64, "30000", any(), Change::never, "",
     "Lag after which a replica is no longer in sync."},
    {"replica.selector.class", ConfigType::string, nullptr, any(), Change::never, "",
     "Java class that picks the replica to read from. weir picks by zone."},
    {"replica.socket.receive.buffer.bytes", ConfigType::int32, "65536", any(), Change::never, "",
     "Receive buffer of replica connections."},
    {"replica.socket.timeout.ms", ConfigType::int32, "30000", any(), Change::never, "",
     "Time-out of replica connections."},
    {"replication.quota.window.num", ConfigType::int32, "11", at_least(1), Change::never, "",
     "Samples kept for the replication quota."},
    {"replication.quota.window.size.seconds", ConfigType::int32, "1", at_least(1), Change::never,
     "", "Length of a sample for the replication quota."},
    {"unclean.leader.election.enable", ConfigType::boolean, "false", any(), Change::cluster_wide,
     "", "Whether a replica that lacks data may lead; default for topics."},
};
Defs broker_replication_defs() { return kBrokerReplicationRows; }

}  // namespace weir::broker::config
