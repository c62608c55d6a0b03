// Warns of services that share a host by accident.
#pragma once

#include <string>

#include "sim/scenario/scenario.hpp"

namespace faultline {

/// A line for each service that shares a host with an earlier one while hosts of that zone are
/// idle. Every service fills its hosts from the first on, which surprises users who gave only
/// "nodes".
std::string shared_host_warnings(const Scenario& scenario);
/// Adds the same to the notes of those services.
void note_shared_hosts(Scenario& scenario);

}  // namespace faultline
