// Reads what findings are made of from a result. Any key may be missing: results of earlier
// versions and the means of trials have fewer than today's result.json.
#pragma once

#include <cmath>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/cold_sort.hpp"
#include "sim/summary/look_up.hpp"

namespace faultline {

/// trials.json in the shape of result.json: each estimate is its value, and a check that any trial
/// violated is invalid. Bottlenecks are those of the first trial.
Json means_of_trials(const Json& trials);

/// The phase without faults at the start of the run; "all" if there is none.
std::string baseline_phase(const Json& phases);
/// The phase whose bill is shown: a month is not made of outages.
std::string billed_phase(const Json& result);
/// The phase in which a workload's `metric` is highest; "all" if it has only one.
std::string highest_phase(const Json& workload, const std::string& metric);
/// The phase in which most of a workload's requests failed or timed out; "all" if it has only one.
std::string phase_with_most_failures(const Json& workload);
/// The lowest availability of any region in a phase; NaN if there were no operations.
double worst_region_availability(const Json& phase);

/// The longest outage of any group of a workload's operations, leaving out that of the start-up.
struct WorstOutage {
  double length = 0;
  std::string kind;                  ///< of the operations; empty if all were hit
  std::vector<std::string> regions;  ///< empty if all were hit
  std::string phase;                 ///< that has the largest part of it
};
std::optional<WorstOutage> worst_outage(const Json& workload);

/// The phase whose bottleneck matters: the whole run if something was saturated throughout; else
/// the longest phase in which something was; else the baseline, from which a projection is surest.
std::string bottleneck_phase(const Json& result);

/// A named number of one of several workloads or services.
struct Ranked {
  std::string name;
  double value;
};

/// The members of `group` for which `value_of` gives a number, the highest first.
template <class ValueOf>
std::vector<Ranked> ranking(const Json& group, ValueOf value_of) {
  std::vector<Ranked> all;
  for (const auto& [name, member] : group.items()) {
    if (const double value = value_of(member); !std::isnan(value)) all.push_back({name, value});
  }
  cold_sort(all, std::greater{}, &Ranked::value);
  return all;
}

/// " for shoppers", if the result has more than one workload.
std::string for_workload(const Json& result, const std::string& name);

/// Without both, a check of consistency has nothing to find.
bool has_reads_and_writes(const Json& result);

/// The checks of a service by their names without " of SERVICE", the strongest first.
std::vector<std::pair<std::string, const Json*>> checks_of_service(const Json& result,
                                                                   const std::string& service);

/// "not violated", "violated" or "unknown"; "-" for null.
std::string outcome_of_check(const Json& verdict);
/// The same, but "guaranteed" if the settings promise what the check found.
std::string outcome_of_check(const Json& result, const std::string& check);

double total_of_services(const Json& result, const char* metric);

}  // namespace faultline
