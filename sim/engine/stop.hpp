// Ends the one simulation of this process early.
#pragma once

#include <atomic>

namespace faultline {

/// Once it is set, Simulation::run() finishes the events of the current instant and returns, with
/// the clock at that instant. A signal handler may set it.
inline std::atomic<bool> stop_requested = false;

}  // namespace faultline
