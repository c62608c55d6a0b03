// Lets an observer look at the one simulation of this process between its events.
#pragma once

#include <functional>

namespace faultline {

/// Set it before Simulation::run(). While it is empty, events run in a loop that does not test it.
inline std::function<void()> after_event;

}  // namespace faultline
