// Quotas of users, client ids and addresses (KIP-546).
//
// Both calls retry passing faults until the deadline.
// Tests: tests/e2e/test_security_commands.py.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "client/cluster.h"

namespace weir::client {

/// Whom a quota is for: "user", "client-id" or "ip", each with a name, or without for the default.
using QuotaEntity = std::map<std::string, std::optional<std::string>>;
/// Values by Kafka's keys, such as "producer_byte_rate".
using QuotaValues = std::map<std::string, double>;
/// A key without a value is deleted.
using QuotaChanges = std::map<std::string, std::optional<double>>;

/// Lists the quotas of all entities that have at least the parts of `filter`.
rt::Task<Result<std::map<QuotaEntity, QuotaValues>>> describe_quotas(Cluster& cluster,
                                                                     QuotaEntity filter,
                                                                     MonoTime deadline);
rt::Task<Result<void>> alter_quotas(Cluster& cluster, QuotaEntity entity, QuotaChanges changes,
                                    MonoTime deadline);

}  // namespace weir::client
