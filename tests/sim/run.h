// A run: one seed, from an empty store to the checker's verdict.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/canary.h"
#include "tests/sim/checker.h"
#include "tests/sim/gateway/counts.h"
#include "tests/sim/limits.h"
#include "tests/sim/teamwork.h"
#include "tests/sim/transactions/tally.h"

namespace weir::sim {

enum class Workload : std::uint8_t {
  engine,        // clients call engines
  broker,        // clients speak Kafka's protocol with whole brokers
  maintenance,   // as engine, with maintenance at high speed and an audit of the store at the end
  groups,        // as engine, and members of a group beside the writers and readers
  weather,       // as maintenance, with few clients, real deadlines, long faults and wrong clocks
  peers,         // five brokers in three zones that work together, with groups and maintenance
  transactions,  // transactional applications on engines, with maintenance
  gateway,       // gateways on JetStream, with a group, and beside programs that share the streams
  jetstream,     // engines whose log is on JetStream, with a group and maintenance
};
std::optional<Workload> workload_named(std::string_view name);
std::string_view to_string(Workload workload);

struct RunOptions {
  Workload workload = Workload::engine;
  std::uint64_t seed = 1;
  std::uint64_t records = kRecordsMin;
  Canary canary = Canary::none;
  bool verbose = false;
};

struct Report {
  std::uint64_t seed = 0;
  /// What the seed chose: brokers, storage, sizes.
  std::string set_up;
  std::uint64_t records_sent = 0;
  std::uint64_t records_acknowledged = 0;
  std::uint64_t records_read = 0;
  std::uint64_t faults = 0;
  std::map<std::string, std::uint64_t> faults_by_kind;
  /// This covers the time of the faults.
  Teamwork teamwork;
  Tally transactions;
  Counts jetstream;
  double virtual_seconds = 0;
  std::uint64_t trace_hash = 0;
  std::vector<Finding> findings;
};

Report run(const RunOptions& options);
/// Renders one line, then one line per finding.
std::string to_text(const Report& report);

}  // namespace weir::sim
