#include "sim/check/isolation/cyclic_anomalies.hpp"

#include <utility>
#include <vector>

#include "sim/check/isolation/atomic_visibility.hpp"
#include "sim/check/isolation/cycles.hpp"
#include "sim/check/isolation/isolation_wording.hpp"

namespace faultline::isolation {

constexpr std::size_t transactions_per_bound = 100'000;

AnomalySet Cyclic::possible() const {
  AnomalySet anomalies = found;
  if (skew_bound_reached) anomalies.insert(Anomaly::read_skew);
  if (fracture_bound_reached) anomalies.insert(Anomaly::fractured_read);
  return anomalies;
}

Cyclic find_cyclic(const TransactionHistory& history, const IsolationOptions& options,
                   const Observations& observations, const DependencyGraph& graph,
                   Findings& findings) {
  Cyclic result;
  result.dependencies = graph.edges();
  std::vector<bool> doubtful;
  doubtful.reserve(history.transactions.size());
  for (const Transaction& each : history.transactions) {
    doubtful.push_back(each.outcome == Outcome::unknown);
  }
  // In a large history, the searches that decide a verdict get a higher bound.
  const std::uint64_t deciding_bound =
      options.search_bound * (1 + history.transactions.size() / transactions_per_bound);
  const CycleReport report =
      find_cycles(graph, doubtful, {options.witnesses, options.search_bound, deciding_bound});
  result.skew_bound_reached = report.bound_reached;
  result.fracture_bound_reached =
      !find_fractured_reads(history, observations, report.components, deciding_bound, findings);
  for (std::size_t position = 0; position < anomaly_count; ++position) {
    const FoundCycles& cycles = report.found[position];
    if (cycles.count == 0) continue;
    FoundAnomaly found;
    found.anomaly = static_cast<Anomaly>(position);
    found.count = cycles.count;
    for (const Cycle& cycle : cycles.shortest) {
      found.witnesses.push_back(witness_of(history, observations, found.anomaly, cycle));
    }
    findings.add(std::move(found));
  }
  result.found = findings.all();
  return result;
}

}  // namespace faultline::isolation
