// Which services of a run talk TCP, and what that has come to.
#pragma once

#include "sim/model/endpoint.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline {

class Run;

/// To be called when the nodes exist, and no client yet. Null if TCP would make no difference,
/// since the scenario loses no packet.
TransportRef make_tcp_layer(const Run& run, World& world);

/// The key "tcp" of a result; null if nothing was retransmitted.
Json tcp_json(const Run& run);

}  // namespace faultline
