// The names that parameters have in real systems (ParameterInfo::alias).
#pragma once

#include <string>

#include "sim/scenario/reader/reading.hpp"

namespace faultline {

/// The unit of a plain number under the parameter's alias: "ms", "s", "B", or else empty.
std::string unit_of_alias(const ParameterInfo& info);

/// Notes each alias in `object` as another spelling, so that the next reading finds the parameter's
/// own name there, and a unit on its value.
void read_aliases(Reading& reading, const ParameterList& list, ObjectReader& object);

/// `pointer`, with the parameter's own name if it ends in an alias of a service's parameter.
std::string without_alias(const Scenario& scenario, const std::string& pointer);

}  // namespace faultline
