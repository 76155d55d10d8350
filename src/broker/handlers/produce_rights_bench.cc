// The share of the rights check in the processor time of a Produce request. Budget: 3 %.
//
// The request passes the real connection and handler, between a simulated client and the fake
// engine. The check is then timed alone, as often as the handler has asked for it.
#include <benchmark/benchmark.h>

#include <ctime>

#include "broker/access/acl_authorizer.h"
#include "broker/handlers/handlers.h"
#include "broker/testing/batches.h"
#include "broker/testing/rig.h"
#include "wire/produce.h"

namespace weir::broker::handlers {
namespace {

constexpr int kAcls = 10'000;
constexpr std::int16_t kVersion = 12;

std::string topic(int n) { return "company.team-" + std::to_string(n) + ".events"; }

/// Every other ACL is prefixed, and the prefixes have some twenty lengths.
void store_acls(testing::FakeSecurity& security) {
  security.write({api::SecurityKind::rights, std::string(api::kRightsChecked), ""});
  for (int n = 0; n < kAcls; ++n) {
    const bool prefixed = n % 2 == 0;
    const std::string name = topic(n);
    const auth::Acl acl{ResourceType::topic,
                        prefixed ? auth::Pattern::prefixed : auth::Pattern::literal,
                        prefixed ? name.substr(0, name.size() - n % 19) : name,
                        prefixed ? "User:team-" + std::to_string(n) : std::string(kAnonymous),
                        "*",
                        Operation::write,
                        auth::Permission::allow};
    security.write({api::SecurityKind::acl, key_of(acl), ""});
  }
}

struct CountingAuthorizer final : Authorizer {
  bool allows(const RequestContext& context, Operation operation,
              Resource resource) const override {
    ++questions;
    return real->allows(context, operation, resource);
  }
  const Authorizer* real = nullptr;
  mutable std::int64_t questions = 0;
};

void produce_with_rights(benchmark::State& bench) {
  CountingAuthorizer counting;
  testing::Rig rig(handler_table(), {.authorizer = &counting});
  const AclAuthorizer rights(rig.engine.security(), {});
  counting.real = &rights;
  store_acls(rig.engine.security_state);

  const std::string name = topic(kAcls - 1);
  const auto partitions = static_cast<std::int32_t>(bench.range(0));
  rig.engine.state.add_topic(name, partitions);
  const SharedBytes batch = testing::make_batch({.value_bytes = 1'024});
  wire::ProduceRequest request{.acks = -1, .timeout_ms = 10'000, .topic_data = {{.name = name}}};
  for (std::int32_t index = 0; index < partitions; ++index)
    request.topic_data[0].partition_data.push_back({index, BytesChain(batch)});
  testing::RawClient client = rig.connect();
  const auto produce = [&] {
    const auto response = client.call<wire::ProduceResponse>(request, kVersion);
    ENSURE(response.responses.at(0).partition_responses.back().error_code == 0);
  };
  // The first request builds the index.
  produce();
  counting.questions = 0;

  const std::clock_t begun = std::clock();
  for ([[maybe_unused]] auto round : bench) produce();
  const std::clock_t produced = std::clock();
  ConnectionInfo connection{rig.node.loop(), &rig.node.loop()};
  ApiMetrics metrics;
  const RequestContext context{connection, metrics};
  for (std::int64_t n = 0; n < counting.questions; ++n)
    ENSURE(rights.allows(context, Operation::write, Resource::topic(name)));
  const auto checked = static_cast<double>(std::clock() - produced);

  bench.counters["checks"] = {static_cast<double>(counting.questions),
                              benchmark::Counter::kAvgIterations};
  bench.counters["percent"] = 100 * checked / static_cast<double>(produced - begun);
}
// The argument counts partitions, each with one record. The fake engine keeps them all.
BENCHMARK(produce_with_rights)->Arg(1)->Arg(16)->Arg(250)->Iterations(2'000);

}  // namespace
}  // namespace weir::broker::handlers

BENCHMARK_MAIN();
