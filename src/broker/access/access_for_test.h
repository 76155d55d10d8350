// For tests: the `Access` of a Fetch request, at a broker with the fake engine.
#pragma once

#include <gtest/gtest.h>

#include "broker/access/access.h"
#include "broker/testing/echo_table.h"
#include "broker/testing/fake_authorizer.h"
#include "broker/testing/rig.h"

namespace weir::broker {

class AccessOfAFetch : public ::testing::Test {
 protected:
  AccessOfAFetch() { context.api_key = 1; }

  testing::FakeAuthorizer rights;
  testing::Rig rig{testing::echo_table(), {.authorizer = &rights}};
  ConnectionInfo connection{rig.node.loop(), &rig.node.loop()};
  ApiMetrics metrics;
  RequestContext context{connection, metrics};
  Access access{rig.broker, context};
};

}  // namespace weir::broker
