// What the queries of a workload missed in a run, for result.json.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/run/metrics/tally.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader/document.hpp"

namespace faultline {

/// The answered queries of a workload; none if it has no queries, or nobody keeps the data.
std::vector<QueryAnswer> answers_to_queries(const Run& run, std::uint16_t workload);

Json figures_of_queries(const QueryTally& tally);

}  // namespace faultline
