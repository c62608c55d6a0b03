// What a metric of several runs does not show by itself: the failed requests that a percentile of
// the answered ones leaves out, and the time that a workload did not see because it was cut short.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/json/json.hpp"

namespace faultline {

/// The quantile of latencies that a pointer names: 0.99 for ".../latency/p99".
std::optional<double> quantile_named(const Json::json_pointer& pointer);

/// The share that succeeded of the requests that a percentile is of.
Json::json_pointer success_fraction_beside(const Json::json_pointer& percentile);

/// Whether more requests went unanswered than lie above the quantile. The same quantile of all
/// requests is then unbounded, however low that of the answered ones is.
bool failures_exceed_tail(double availability, double quantile);

/// Whether `pointer` names such a percentile in `figures`: a result, trials.json, or part of one.
bool percentile_hides_failures(const Json& figures, const std::string& pointer);

/// Whether a workload or a service of a result lists the metric among its understated percentiles.
bool is_understated(const Json& subject, const std::string& phase, const std::string& metric);

/// Returns the share of the trials in which a workload reached `max_operations` before this phase
/// ended. `phase` comes from a trial or from trials.json.
double share_cut_short(const Json& phase);

}  // namespace faultline
