// The time of one decision, and of following one change, among many ACLs.
#include <benchmark/benchmark.h>

#include "auth/acl_index.h"

namespace weir::auth {
namespace {

constexpr std::int64_t kTeams = 500;

std::string team(std::int64_t n) { return "User:team-" + std::to_string(n % kTeams); }
std::string topic(std::int64_t n) { return "company.team-" + std::to_string(n) + ".events"; }

/// Every other ACL is prefixed, and the prefixes have some twenty lengths.
AclRecords acls(std::int64_t count) {
  AclRecords records;
  for (std::int64_t n = 0; n < count; ++n) {
    const bool prefixed = n % 2 == 0;
    const std::string name = topic(n);
    records[key_of({ResourceType::topic, prefixed ? Pattern::prefixed : Pattern::literal,
                    prefixed ? name.substr(0, name.size() - n % 19) : name, team(n), "*",
                    Operation::write, Permission::allow})];
  }
  return records;
}

/// The second argument shifts the asking team: with 1, it asks for the topic of another.
void decide(benchmark::State& state) {
  AclIndex index;
  index.update(acls(state.range(0)));
  std::vector<std::pair<std::string, std::string>> asked;
  asked.reserve(1'000);
  for (std::int64_t n = 0; n < 7'000; n += 7)
    asked.emplace_back(team(n + state.range(1)), topic(n));
  std::size_t next = 0;
  for ([[maybe_unused]] auto round : state) {
    const auto& [principal, name] = asked[next++ % asked.size()];
    benchmark::DoNotOptimize(
        index.decide({principal, "10.0.0.1", Operation::write, Resource::topic(name)}));
  }
}
BENCHMARK(decide)->ArgsProduct({{10'000, 100'000}, {0, 1}});

void follow_one_change(benchmark::State& state) {
  AclRecords records = acls(state.range(0));
  AclIndex index;
  index.update(records);
  const std::string key = records.begin()->first;
  for ([[maybe_unused]] auto round : state) {
    if (records.erase(key) == 0) records[key];
    index.update(records);
  }
}
BENCHMARK(follow_one_change)->Arg(10'000)->Arg(100'000);

}  // namespace
}  // namespace weir::auth

BENCHMARK_MAIN();
