// What has changed between a stored result and the same run made now. Later versions add keys,
// columns and series; what is only new, or only worded differently, is no change.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/scenario/json/json.hpp"

namespace faultline {

struct Changes {
  std::vector<std::string> lines;  ///< "/workloads/w/phases/all/ok: 17, now 19"
  std::set<std::string> metrics;   ///< the names of all that changed: "ok", "latency.p99"
  std::vector<std::string> added;  ///< places that the stored result does not have
  bool reworded = false;           ///< an explanation reads differently
};

Changes changes_in_json(const Json& stored, const Json& now);

/// Compares two history.jsonl files, given their paths, and returns the first changed line.
Changes changes_in_history(const std::string& stored, const std::string& now);

/// Returns the first changed line of a CSV file whose columns begin with time, scope, name, metric.
Changes changes_in_series(const std::string& stored, const std::string& now);

}  // namespace faultline
