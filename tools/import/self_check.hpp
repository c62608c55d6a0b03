// Compares a run of an imported scenario with its traces: edges, calls per request, errors,
// consumer lag and latency.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/json.hpp"

#include "tools/import/imported.hpp"

namespace faultline::traces {

struct SelfCheck {
  /// For the table and the chart: {"service", "endpoint", "requests", "traced", "simulated",
  /// "failed"}.
  Json latencies = Json::array();
  std::vector<std::string> failures;  ///< clauses; those on the structure come first
  std::size_t uncertain = 0;  ///< percentiles that differ, but by no more than few requests allow
};

/// `result` comes from a run without a warm-up or faults, and includes "as_run".
SelfCheck compare_with_traces(const Imported& imported, const Json& result);

}  // namespace faultline::traces
