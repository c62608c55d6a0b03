// Eventual visibility: once all is quiet, every node returns a fresh write. Replicas that ignore
// writes converge too, so convergence alone says little.
#pragma once

#include "sim/run/run.hpp"

namespace faultline {

/// Adds a rest to `written`, from which `scenario` was read, and then a writer and a reader for
/// each key-value store that clients call directly. The result expects no stale read. It is null if
/// a fault never ends, or if there is no such store with correct clocks.
Json with_read_back(Json written, const Scenario& scenario);

/// The results of the check for a run of with_read_back(), in the form of result.json. A store has
/// none unless it acknowledged the fresh write and answered a read.
Json check_read_back(const Run& run);

}  // namespace faultline
