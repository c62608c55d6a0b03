// Tests whether service comes back after the faults. A run that ends badly is not yet a violation.
// It is repeated with a long rest and then a few fresh clients, so that neither a slow failover nor
// overload counts as a protocol that is stuck.
#pragma once

#include <string>

#include "sim/run/run.hpp"

namespace faultline {

/// {"of", "kind", "failed", "sent"} if most of the last requests of one workload and kind failed,
/// and otherwise null. Only the workloads of with_probes() count if `only_probes`.
Json failing_at_end(const Run& run, bool only_probes);

/// {"of", "kind"} of a failed request if all reads or all writes of a store failed, or else null.
Json never_served(const Run& run);

/// `written`, from which `scenario` was read, with the rest and the fresh clients. Null if a fault
/// never ends, or if no workload sends ordinary requests.
Json with_probes(Json written, const Scenario& scenario);

}  // namespace faultline
