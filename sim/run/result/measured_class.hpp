// The PACELC class that a service was measured to have, with the evidence, as JSON: for
// result.json.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/run/metrics/tally.hpp"
#include "sim/run/result/outage_figures.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline {

/// Of `service`, whose data `workloads` see. `by_workload`: the tallies of every workload by
/// phase, the last of all phases together. `linearizable`: whether the data was.
/// `clients`: by workload of the scenario. `sampled`: only a sample of the history was checked.
Json measured_class(const Run& run, std::size_t service,
                    const std::vector<std::uint16_t>& workloads,
                    const std::vector<std::vector<PhaseTally>>& by_workload,
                    const std::vector<WorkloadOutages>& clients, bool linearizable, bool sampled);

/// "PA/EL", with a question mark for what nothing told (null).
std::string pacelc_word(const Json& partition, const Json& otherwise);

}  // namespace faultline
