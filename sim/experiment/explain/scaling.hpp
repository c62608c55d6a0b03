// More nodes, larger hosts and faster links, in whichever form a scenario describes them.
#pragma once

#include <optional>
#include <vector>

#include "sim/experiment/explain/suspects.hpp"

namespace faultline::explain {

/// Changes to the hardware under a `limit` of a diagnosis. `scenario` was read from `file`.
std::vector<Intervention> scale_hardware(const Limit& limit, const Scenario& scenario,
                                         const Json& file);

/// With further hosts, if it needs them.
Intervention resized(const ServiceSettings& service, std::size_t nodes, const Scenario& scenario,
                     const Json& file);

/// A number, or a text with each of its quantities multiplied: "lognormal(5ms, 0.3)", "a: 2, b: 4".
/// Nothing if it has none.
std::optional<Json> multiplied(const Json& value, double factor);

/// A value as --set takes it: a text needs no quotes, unless it would be read as something else.
std::string value_text(const Json& value);

}  // namespace faultline::explain
