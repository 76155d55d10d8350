// Authorizer: the one function that decides whether a client may do something.
//
// Handlers ask through `Access`. Tests: access_test.cc.
#pragma once

#include <string>

#include "auth/resource.h"
#include "broker/request_context.h"

namespace weir::broker {

using auth::Operation;
using auth::Resource;
using auth::ResourceType;

class Authorizer {
 public:
  virtual ~Authorizer() = default;

  /// Runs on the engine's loop, for every partition of a Produce or Fetch, and may be asked the
  /// same question several times for one request.
  virtual bool allows(const RequestContext& context, Operation operation,
                      Resource resource) const = 0;
  /// Names the rule by which `allows` decides, for the audit log.
  virtual std::string rule(const RequestContext&, Operation, Resource) const { return {}; }
};

}  // namespace weir::broker
