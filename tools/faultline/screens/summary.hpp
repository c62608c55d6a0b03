// What a person reads on the terminal after a run: drawn from result.json alone, so
// that it says the same of a run that has just ended and of one from last year.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/findings/finding.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline {

/// All metrics, checks and notes, for --verbose.
std::string run_summary(const Json& result);

/// As a list. `verbose`: with the details.
std::string findings_text(const findings::Findings& findings, bool verbose);
/// Whether the median latency of one region is at least twice that of another, and 5 ms more.
bool regions_differ(const summary::Requests& phase);
std::string expectation_line(const std::string& text, bool met);

inline constexpr std::string_view more_phases = "... (all are in result.json)";
/// The phases of all runs in the order in which they happened, the whole run last. Faults that come
/// back have them by the dozen, all alike: only the first are shown, and then `more_phases`.
std::vector<std::string> phase_names(const std::vector<const summary::Summary*>& runs);

/// The names of the metrics that a service's model counts, and `lost_writes`.
summary::Names own_metrics(const summary::Service& service);

using NumberFormat = std::string (*)(double);
/// How a metric of a workload, or of this service, is written.
NumberFormat format_of(const std::string& figure, const summary::Service& service = {});

/// What results do not meet, as comparison.json lists it: a scenario and a text each.
Json unmet_in(const std::vector<Json>& results);
/// The same list as lines.
std::string unmet_lines(const Json& unmet);

}  // namespace faultline
