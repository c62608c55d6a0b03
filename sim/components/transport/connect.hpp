// How somebody begins to talk to others as its settings say:
//
//   const TransportRef by = connect(endpoint, settings, timeout);     // null: as the network is
//   ask<Node>(endpoint, nodes, request, by.get());
#pragma once

#include "sim/components/transport/settings.hpp"
#include "sim/model/endpoint.hpp"

namespace faultline {

/// Who asks must stay where it is until the transport is gone, and so must the settings.
/// `patience`: for how long it waits for an answer.
TransportRef connect(Endpoint& client, const ConnectionSettings& settings, Duration patience);

}  // namespace faultline
