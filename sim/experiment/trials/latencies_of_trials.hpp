// How long operations took in several trials, quantile by quantile, and how sure that is.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/trials/trials.hpp"

namespace faultline {

/// The latencies behind a summary, by its JSON pointer: [[quantile, estimate_json], ...]. Quantiles
/// are of all trials together, their intervals by sectioning, so that they agree with estimate_of.
/// They reach as far into the tail as a trial of average size does, and leave out the fastest and
/// the slowest operation: of more trials these are more extreme. Empty if there are no latencies.
/// `quantiles`, if given, replace those.
Json latency_distribution(const std::vector<Trial>& trials, const std::string& pointer,
                          std::vector<double> quantiles = {});

/// Gives each workload of `summary` (summarise_trials) its "latency_distribution": over the whole
/// run, of all operations and by their kind, as in result.json.
void add_latency_distributions(Json& summary, const std::vector<Trial>& trials);

}  // namespace faultline
