// The anomalies that only the dependency graph shows.
#pragma once

#include <cstddef>

#include "sim/check/isolation/dependency_graph.hpp"
#include "sim/check/isolation/isolation_findings.hpp"

namespace faultline::isolation {

/// The anomalies that dependencies reveal and single reads do not.
struct Cyclic {
  AnomalySet found;
  bool skew_bound_reached = false;      ///< perhaps there are cycles with one anti-dependency
  bool fracture_bound_reached = false;  ///< perhaps there are more fractured reads
  std::size_t dependencies = 0;

  /// `found`, and what a search that reached its bound may have missed.
  AnomalySet possible() const;
};

/// Adds the anomalies that it finds to `findings`.
Cyclic find_cyclic(const TransactionHistory& history, const IsolationOptions& options,
                   const Observations& observations, const DependencyGraph& graph,
                   Findings& findings);

}  // namespace faultline::isolation
