// What hosts, links and connections had to do, as results tell it.
#pragma once

#include <string>

#include "sim/run/result/result.hpp"

namespace faultline {

/// "before", "during partition"; the number of phases stands for all of them together.
std::string phase_name(const Run& run, std::size_t phase);
/// In seconds.
double phase_length(const Run& run, std::size_t phase);

/// By phase, how busy each host was that did something. Clients' hosts are left out: they stand for
/// many machines.
Json figures_of_hosts(const Run& run);
/// By phase, what went from one region to another, and the share that is of their link.
Json figures_of_links(const Run& run);
/// Of one who asks others, in one phase.
Json figures_of_connections(const ConnectionTally& tally);

}  // namespace faultline
