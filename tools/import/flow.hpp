// Merges the shapes of an endpoint's requests into the steps of an application.
#pragma once

#include "tools/import/cache_fit.hpp"
#include "tools/import/estimates.hpp"
#include "tools/import/waits.hpp"

namespace faultline::traces {

/// Marks a delay that may be CPU time, until its place in the scenario is known.
inline constexpr const char* guessed_wait_key = "guessed_wait";

/// What the steps written so far need of the rest of the scenario.
struct FlowTotals {
  std::map<Index, double> work;  ///< traced seconds in `work` steps, by component
  std::map<Index, std::set<Index>> upstreams;
  std::set<std::pair<Index, Index>> calls;  ///< from an endpoint to a target
  std::set<Index> optional;                 ///< components that some request did without
  std::map<Index, std::set<std::pair<Index, Index>>> retried;  ///< It groups `calls` by caller.
  std::size_t folded_calls = 0;
  std::size_t waits = 0;
  std::set<const Target*> failing;  ///< endpoints with errors of their own
};

struct FlowContext {
  const SystemMap& map;
  const CacheFit& caches;
  Estimates& estimates;
  FlowTotals& totals;
  Waits waits;
};

/// A list of at least one step.
Json steps_for(Index endpoint, const std::vector<Block>& shapes, const FlowContext& context);

}  // namespace faultline::traces
