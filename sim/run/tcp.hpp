// Decides which services of a run use TCP, and reports its retransmissions.
#pragma once

#include "sim/model/endpoint.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline {

class Run;

/// Call this after the nodes are created and before any client is. Returns null if the scenario
/// loses no packet, since TCP then makes no difference.
TransportRef make_tcp_layer(const Run& run, World& world);

/// The key "tcp" of a result; null if nothing was retransmitted.
Json tcp_json(const Run& run);

}  // namespace faultline
