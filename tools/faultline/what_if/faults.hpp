// What --crash, the other options for faults, and --change add to a scenario.
#pragma once

#include <array>
#include <string>

#include "sim/scenario/scenario.hpp"

namespace faultline::what_if {

inline constexpr std::array partition_kinds{"minority", "follower-minority", "no-majority",
                                            "partial",  "one-way",           "client"};

struct Incident {
  Json entry;  ///< It goes into "faults" or "changes", has no schedule, and is null for 0 nodes.
  std::string text;
};

/// `option` has no dashes, and `value` no schedule. `scenario` was read from `written`. resolve()
/// explains `subject`. Throws BadValue.
Incident incident_of(const std::string& option, const std::string& value, const Json& written,
                     const Scenario& scenario, const std::string& subject);

}  // namespace faultline::what_if
