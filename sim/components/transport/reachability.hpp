// For models that work out what their background messages would find, instead of sending them.
#pragma once

#include "sim/model/endpoint.hpp"

namespace faultline {

/// Whether no partition parts the two, and their connection waits for no retransmission timeout.
bool can_talk(const World& world, EndpointId one, EndpointId other);

}  // namespace faultline
