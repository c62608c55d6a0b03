// Finds which of several faults, changes and surges an episode needs: the run is repeated with the
// same seed and without each. docs/internals/diagnosis.md has the method.
#pragma once

#include <memory>

#include "sim/run/diagnosis/diagnose.hpp"

namespace faultline {

/// Call this in the run's process before it simulates, and pass the result to analyse(). It returns
/// null if no episode of `scenario` can have several possible causes, or a driver to blame.
std::unique_ptr<Attributor> make_attributor(const Scenario& scenario);

}  // namespace faultline
