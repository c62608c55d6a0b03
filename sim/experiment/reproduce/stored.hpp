// Reads stored results, from folders or from the output of --json, with the scenarios behind them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/model/registry.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// The stored results of one run, or of several trials.
struct Remains {
  Json result;                               ///< result.json; null: trials were printed
  Json trials;                               ///< trials.json; null: it was run once
  std::map<std::string, std::string> files;  ///< what lies beside them, by name; none if printed
  std::string history{};  ///< the path of history.jsonl, which may be huge; empty if there is none
};

/// The results of scenarios that were run together.
struct StoredResults {
  std::vector<Remains> runs;  ///< one for each scenario
  Json comparison;            ///< comparison.json; null: nothing was compared
};

struct Original {
  std::vector<Scenario> scenarios;
  StoredResults results;
  std::vector<Json> stored_scenarios{};  ///< without the defaults that have been added since
  const Registry* registry = nullptr;    ///< The scenarios were read with this registry.
};

/// Throws BadInput if the version `made_by` sampled and wrote its results in another way.
void require_repeatable(const std::string& made_by, const std::string& path);

/// Reads the result files of one run or set of trials. Throws BadInput.
Remains remains_in(const std::string& folder);

/// Reads all results in a folder or file; scenarios that were compared form one Original. Throws
/// BadInput if there is no result, or if a scenario was edited after its run.
std::vector<Original> runs_at(const std::string& path, const Registry& registry);

}  // namespace faultline
