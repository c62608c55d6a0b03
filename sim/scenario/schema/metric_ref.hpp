// Reads the name of a metric, wherever a user writes one: in an expectation, a plot, a study or a
// search. Aliases are data in metrics.json.
#pragma once

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace faultline {

/// A metric of one workload or service in one phase.
struct NamedMetric {
  std::string text;     ///< as the user wrote it
  std::string metric;   ///< its path within a phase, such as "latency.p99"
  std::string pointer;  ///< its place in a result
  Unit unit = Unit::none;
  std::string of{};
  std::string phase = "all";
  bool of_service = false;
};

/// A workload or a service, as far as the names of its metrics depend on it.
struct MetricOwner {
  std::string name;
  bool is_service = false;
  std::vector<std::string> paths{};    ///< It has these metrics in a phase, apart from the bill.
  std::vector<std::string> regions{};  ///< Its clients are there.
  std::vector<std::string> kinds{};    ///< It sends these kinds of operation, or endpoints.
  std::vector<std::string> reads{}, writes{};  ///< These kinds stand for "get" and "put".
  std::string part_of{};
  const ServiceSettings* service = nullptr;  ///< Stored results have none.

  /// Whether it has this name, or is a part or a regional instance of what has it.
  bool answers_to(const std::string& word) const;
};
using MetricOwners = std::vector<MetricOwner>;

/// Returns the workloads, and then the services.
MetricOwners metric_owners(const Scenario& scenario);

/// Returns the METRIC of `METRIC [of SUBJECT] [in REGION]` where the owners are not known yet.
inline std::string bare_metric(const std::string& text) {
  return text.substr(0, std::min(text.find(" of "), text.find(" in ")));
}

/// The path that an alias stands for. Any other name is returned unchanged.
std::string expand_metric_alias(const std::string& name);

/// Reads `METRIC [of SUBJECT] [in REGION]`, where a subject is a workload, a service, an endpoint
/// or a tenant. `of` limits it to one owner, or to a part of that service. Otherwise it is found
/// for each workload, or else for each service. An alias wins over a path of the same name, unless
/// that is a count and so is `bound`.
std::vector<NamedMetric> find_metric(const MetricOwners& owners, const std::string& text,
                                     const std::string& of = "", const std::string& phase = "all",
                                     const std::string& bound = "");

/// Says that a name means the several metrics `found`, and how to name the first.
std::string ambiguity_of(const std::vector<NamedMetric>& found);

/// Reads the same with `[, PHASE]`. Throws BadValue unless that names exactly one metric.
NamedMetric parse_metric(const std::string& text, const Scenario& scenario,
                         const std::string& bound = "");

/// An expectation with this phase is judged where its metric is worst.
inline constexpr const char* worst_phase_name = "worst";

/// Returns the phase from the first fault on in which `harm_in` is highest, or "all" if it is NaN
/// in each of them.
std::string worst_phase(const std::vector<std::string>& phases,
                        const std::function<double(const std::string&)>& harm_in);

/// Whether a value over the whole run would depend on the time that is allowed for recovery.
bool is_diluted_over_time(const std::string& path, Unit unit);

/// "all", and the phases that follow from the scenario's faults.
std::vector<std::string> planned_phases(const Scenario& scenario);

/// The place of a metric in a result.
std::string pointer_to(const std::string& subject, const std::string& phase,
                       const std::string& metric, bool of_service = false);

}  // namespace faultline
