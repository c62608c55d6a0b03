// The textbook cures that models declare in their cures.json. docs/reference/tools/explain.md has
// the format.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/experiment/explain/observation.hpp"

namespace faultline::explain {

/// What a concern says of a service, in the names that cures list under "for".
std::set<std::string> reasons_at(const ServiceSettings& service, const Concern& concern,
                                 const Diagnosis& diagnosis, const Scenario& scenario);

/// The cures of any of these reasons: the model's own, then those for all models.
std::vector<Json> declared_cures(const ServiceSettings& service,
                                 const std::set<std::string>& reasons);

/// The price of changing a setting as a diagnosis suggests; empty if none is declared.
std::string declared_price(std::string_view model, const std::string& setting);

/// Settings that the model derives from one another, and that no remedy may change unasked.
const Json& independent_settings(std::string_view model);

/// Whether users of the real system can change this setting. "nodes" stands for all hardware.
bool is_adjustable(const ServiceSettings& service, const std::string& setting);

/// Whether requests to the service `from` can get to the service `to`. False of other names.
bool leads_to(const Scenario& scenario, const std::string& from, const std::string& to);

std::size_t count_regions(const ServiceSettings& service, const Scenario& scenario);

/// Whether a run can pass this check by luck, if it violates another such check.
bool can_pass_by_luck(const std::string& check);

/// What to test in a run without an episode: counts, few stale reads, and latency between regions.
std::vector<Concern> standing_concerns(const Observation& observed, const Scenario& scenario);

}  // namespace faultline::explain
