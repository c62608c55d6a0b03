// What a sweep leaves for others to read, from its tables: sweep.json for charts, sweep.csv for
// everybody's own tools.
#pragma once

#include <iosfwd>

#include "sim/experiment/sweep/tables.hpp"

namespace faultline {

/// One of the "parameters" of sweep.json.
Json parameter_json(const std::string& pointer, const std::string& name,
                    const std::vector<Json>& values, const Scenario& scenario);

/// The sum of a metric over the workloads of a result, or of a summary of trials.
double total_of(const Json& summary, const std::string& phase, const std::string& metric);

/// The part of either that has the faults and the bottlenecks.
const Json& first_run(const Json& summary);

/// Whether a resource is saturated, and the answers fall behind the requests.
bool is_overloaded(const Json& summary, const std::string& phase);

/// Writes sweep.json and sweep.csv into `folder`. Throws CannotWrite.
void write_sweep(const SweepPlan& plan, const SweepTables& tables, const std::string& folder);

/// sweep.json without its "points": name, plan, parameters, what the scenario itself says.
Json sweep_head(const SweepPlan& plan);

/// The values of a point by JSON pointer.
Json values_by_pointer(const SweepPlan& plan, std::uint64_t point);

/// One line for each point and figure:
/// point,NAME OF PARAMETER...,status,kind,subject,phase,metric,value,low,high,trials
void write_sweep_csv(const SweepPlan& plan, const SweepTables& tables, std::ostream& out);

}  // namespace faultline
