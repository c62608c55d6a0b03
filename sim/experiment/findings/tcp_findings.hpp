// What TCP did about packet loss and partitions.
#pragma once

#include <vector>

#include "sim/experiment/findings/findings.hpp"

namespace faultline {

std::vector<Finding> findings_of_tcp(const Json& result);

}  // namespace faultline
