// Says what a violation of linearizability did to clients, and whether the store guarantees more.
#pragma once

#include <string>
#include <vector>

#include "sim/run/run.hpp"

namespace faultline {

/// Lines for the hunt's answer about a store that was not linearizable in `run`.
std::vector<std::string> harm_notes(const Run& run, std::uint32_t store, std::size_t stale_reads,
                                    std::size_t inverted_reads);

}  // namespace faultline
