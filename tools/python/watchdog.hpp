// Interrupts a script that computes or blocks for 2 s in one simulated instant.
#pragma once

#include <atomic>

namespace faultline::python {

/// Once in each process. Python gets SIGRTMIN if the script computes, and SIGRTMIN + 1 if it
/// blocks.
void start_watchdog();

inline std::atomic<bool> in_script = false;
inline std::atomic<int> ticks_in_instant = 0;

}  // namespace faultline::python
