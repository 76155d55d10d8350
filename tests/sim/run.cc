#include "tests/sim/run.h"

#include <array>
#include <cstdio>

#include "tests/sim/cluster_run.h"

namespace weir::sim {

namespace {
/// In the order of `Workload`.
constexpr std::array<std::string_view, 9> kWorkloads{"engine",       "broker",  "maintenance",
                                                     "groups",       "weather", "peers",
                                                     "transactions", "gateway", "jetstream"};
}  // namespace

std::optional<Workload> workload_named(std::string_view name) {
  for (std::size_t i = 0; i < kWorkloads.size(); ++i)
    if (kWorkloads[i] == name) return static_cast<Workload>(i);
  return std::nullopt;
}

std::string_view to_string(Workload workload) {
  return kWorkloads[static_cast<std::size_t>(workload)];
}

Report run(const RunOptions& options) { return ClusterRun(options).run(); }

std::string to_text(const Report& report) {
  char line[400];
  std::snprintf(line, sizeof line,
                "seed=%llu records=%llu acknowledged=%llu read=%llu faults=%llu virtual_s=%.1f "
                "trace=%016llx set_up=\"%s\" findings=%zu\n",
                static_cast<unsigned long long>(report.seed),
                static_cast<unsigned long long>(report.records_sent),
                static_cast<unsigned long long>(report.records_acknowledged),
                static_cast<unsigned long long>(report.records_read),
                static_cast<unsigned long long>(report.faults), report.virtual_seconds,
                static_cast<unsigned long long>(report.trace_hash), report.set_up.c_str(),
                report.findings.size());
  std::string text = line;
  if (report.teamwork != Teamwork()) text += report.teamwork.text();
  if (report.transactions != Tally()) text += report.transactions.text();
  text += report.jetstream.text();
  for (const Finding& finding : report.findings)
    text += "  " + std::string(to_string(finding.kind)) + ": " + finding.text + "\n";
  return text;
}

}  // namespace weir::sim
