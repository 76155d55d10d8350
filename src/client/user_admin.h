// Users, which are SCRAM credentials in Kafka's protocol (KIP-554).
//
// A password never travels: it is salted here. A request may name a user only once, so each
// mechanism is a call of its own. All calls retry passing faults until the deadline.
// Tests: tests/e2e/test_security_commands.py.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "auth/credential.h"
#include "client/cluster.h"

namespace weir::client {

/// The mechanisms of one user, each with its number of iterations.
using UserMechanisms = std::map<auth::ScramMechanism, std::int32_t>;

rt::Task<Result<std::map<std::string, UserMechanisms>>> describe_users(Cluster& cluster,
                                                                       MonoTime deadline);

struct NewCredential {
  std::string user;
  Secret password;
  auth::Salting salting;
};
/// Creates the credential, or replaces it.
rt::Task<Result<void>> set_credential(Cluster& cluster, NewCredential credential,
                                      MonoTime deadline);
/// A credential that is gone already is no error.
rt::Task<Result<void>> delete_credential(Cluster& cluster, std::string user,
                                         auth::ScramMechanism mechanism, MonoTime deadline);

}  // namespace weir::client
