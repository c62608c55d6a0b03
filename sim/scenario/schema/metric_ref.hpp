// Reads the name of a metric, wherever a user writes one. Aliases are data in metrics.json.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace faultline {

/// A metric of one workload or service in one phase.
struct MetricRef {
  std::string text;     ///< as the user wrote it
  std::string metric;   ///< its path within a phase, such as "latency.p99"
  std::string pointer;  ///< its place in a result
  Unit unit = Unit::none;
  std::string of{};
  std::string phase = "all";
};

/// The path that an alias stands for. Any other name is returned unchanged.
std::string expand_metric_alias(const std::string& name);

/// The paths of all metrics that a workload or service has in a phase, apart from the bill.
std::vector<std::string> metrics_of(const Scenario& scenario, const std::string& subject);

/// The metric `name` of `of`, or of a part of that service. Without `of`, it is found for each
/// workload, or else for each service. A path wins over an alias of the same name, unless the path
/// is a count and `bound` is a percentage.
std::vector<MetricRef> find_metric(const Scenario& scenario, const std::string& name,
                                   const std::string& of = "", const std::string& phase = "all",
                                   const std::string& bound = "");

/// Reads `METRIC [of SUBJECT][, PHASE]`. Throws BadValue unless that names exactly one metric.
MetricRef parse_metric(const std::string& text, const Scenario& scenario,
                       const std::string& bound = "");

/// "all", and the phases that follow from the scenario's faults.
std::vector<std::string> planned_phases(const Scenario& scenario);

/// The place of a metric in a result.
std::string pointer_to(const std::string& subject, const std::string& phase,
                       const std::string& metric, bool of_service = false);

}  // namespace faultline
