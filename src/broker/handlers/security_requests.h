// What the handlers of users, ACLs, quotas and tokens share.
#pragma once

#include <optional>
#include <string>

#include "api/security.h"
#include "broker/access/access.h"

namespace weir::broker::handlers {

/// The error of an answer or of one of its rows.
struct SecurityProblem {
  KafkaError error = KafkaError::none;
  std::optional<std::string> message;

  explicit operator bool() const { return error != KafkaError::none; }
  template <class Row>
  void put_into(Row& row, const RequestContext& context) const {
    row.error_code = context.code_of(error);
    row.error_message = message;
  }
};

/// Brings the state up to date, and then checks a right on the cluster.
rt::Task<SecurityProblem> admit_to_cluster(Access access, Operation operation);

/// Says what became of a change of security records, with the remedy if there is one.
SecurityProblem problem_of_change(const api::Outcome& outcome);

/// Makes a change within the time of the request's API.
rt::Task<api::Outcome> change_security(Access access, api::SecurityChange change);

}  // namespace weir::broker::handlers
