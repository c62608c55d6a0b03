// When a system has come to rest after its faults, for checks of what happens eventually.
#pragma once

#include <optional>

#include "sim/scenario/json/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// When the load and all faults have ended, in seconds. Nothing if a fault never ends.
std::optional<double> healing_time(const Scenario& scenario);

/// The longest timer of any service, in seconds.
double slowest_timer(const Scenario& scenario);

/// The seconds that replicas get to converge, which allow for a failover and for TCP's backoff.
double convergence_time(const Scenario& scenario);

/// Latency factors multiply where link faults overlap, so a message can outlast any wait. Removes
/// each factor that could raise the product above 100, except from `own_faults`.
Json with_bounded_delays(Json written, const Json& own_faults);

/// Makes the run last until `end`, in seconds, while its clients stop when they did before.
Json extended_to(Json written, const Scenario& scenario, double end);

}  // namespace faultline
