// Runs side by side: whether a metric differs beyond chance, and which settings differ.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/scenario/json/json.hpp"
#include "sim/summary/summary.hpp"

namespace faultline::summary {

/// A paired test of trials against those of the first run.
struct Difference {
  std::string metric, workload, service, phase;
  Measured position, value, low, high;
  bool differs = false, hides_failures = false;
  FAULTLINE_FIELDS(metric, workload, service, phase, position, value, low, high, differs,
                   hides_failures)
};

struct ComparedRun {
  std::string name;  ///< as the user typed it; of a file, the name of its folder
  Summary summary;
  std::vector<Difference> differences{};
};

/// Those of the run at `position`, from comparison.json.
std::vector<Difference> differences_of_run(const Json& comparison, std::size_t position);

/// A metric of a workload or a service in one phase.
struct ComparedMetric {
  std::function<Measured(const Summary&)> value_of;
  // Its key among the paired differences; `path` is empty if it has none.
  std::string of{}, phase{}, path{};
};

/// The paired test of a metric of this run against the first run; null if there is none.
const Difference* paired_difference(const ComparedRun& run, const ComparedMetric& metric);

enum class Significance : std::uint8_t { significant, not_significant, not_comparable };

/// The paired test decides, if there is one; otherwise a test of the two means does.
/// The differences of single runs are taken as they are.
Significance significance(const std::vector<ComparedRun>& runs, const ComparedMetric& metric,
                          std::size_t lower, std::size_t higher);

struct DifferingSetting {
  std::string setting;  ///< "services.store.read_quorum"
  Names values;         ///< by run; "-" where it is not set
  std::string name{};   ///< Screens show this name: "read_quorum", or "R" if that was typed.
  FAULTLINE_FIELDS(setting, values)
};

/// A setting in the name of one side, as in "redis:down-after-milliseconds=1000".
struct TypedSetting {
  std::string name, value;
  Names sets{};  ///< These are the paths of the settings that it stands for.
  FAULTLINE_FIELDS(name, value, sets)
};
using TypedSettings = std::vector<TypedSetting>;

/// Compares scenarios as run. Services with different models are compared by common parameters.
/// With `by_element`, lists of objects that are equally long are compared element by element.
std::vector<DifferingSetting> differing_settings(std::vector<Json> scenarios,
                                                 bool by_element = false);
/// The same for people: typed settings come first, and replace the settings that they stand for.
/// `typed` has one list for each scenario.
std::vector<DifferingSetting> shown_settings(const std::vector<Json>& scenarios,
                                             const std::vector<TypedSettings>& typed);

}  // namespace faultline::summary
