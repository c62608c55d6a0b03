// What the summary of a run says about faults: outages, recovery, lost writes, and percentiles that
// failures make look better than they are.
#pragma once

#include <string>

#include "sim/scenario/json/document.hpp"
#include "sim/summary/summary.hpp"

namespace faultline {

/// Which nodes the faults on roles hit: "crash etcd/leader at 20 s: etcd/2".
std::string about_strikes(const Json& strikes);

/// The lines below a workload's table.
std::string about_outages(const summary::Workload& workload);

/// Of a service in the whole run. That nothing was lost is news only `after_faults`.
std::string about_lost_writes(const summary::ServicePhase& all, bool after_faults);

}  // namespace faultline
