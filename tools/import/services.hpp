// The settings of each service: from deployment files, else from traces, else guessed.
#pragma once

#include "tools/import/flow.hpp"
#include "tools/import/imported.hpp"
#include "tools/import/observed_limits.hpp"

namespace faultline::traces {

struct ServiceFacts {
  const std::map<Index, Json>& endpoints;  ///< by component
  const std::map<Index, Json>& backoffs;   ///< settings, by component
  const FlowTotals& totals;
  const CacheFit& caches;
  const std::map<Index, ObservedLimits>& limits;
  const Deployments& deployments;
  double sampling_weight;  ///< real requests for each one traced
  double seconds;          ///< This is the length of the recording.
  double busy_speedup;
};

/// A timeout that no traced call would have met.
double generous_timeout(double longest);

/// Adds "services" to the scenario, with their questions and notes.
void add_services(const ServiceFacts& facts, SystemMap& map, Imported& imported);

}  // namespace faultline::traces
