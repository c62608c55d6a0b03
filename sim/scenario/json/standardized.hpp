// A scenario file with the standard spelling of every key and name, for code that looks into it.
#pragma once

#include <string>

#include "sim/model/registry.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline {

/// `document` as read_scenario() understands it. Only words that would otherwise be unknown change.
Document standardized(Document document, const Registry& registry, const std::string& folder);

/// Whether a service has "per_region": true, so that the scenario as run has other services.
inline bool has_per_region(const Json& scenario) {
  const auto is_regional = [](const Json& each) { return member_at(each, {"per_region"}) == true; };
  return std::ranges::any_of(member_at(scenario, {"services"}), is_regional);
}

}  // namespace faultline
