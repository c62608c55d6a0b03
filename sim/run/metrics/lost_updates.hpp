// Read-modify-writes that were acknowledged, and on which no final value rests.
#pragma once

#include <vector>

#include "sim/run/metrics/losses.hpp"

namespace faultline {

/// Their puts, ascending. `losses` has the lost writes. `in_data`, by operation: it is a write that
/// a replica holds at the end.
std::vector<OperationId> find_lost_updates(const WriteLedger& ledger, const FinalState& end,
                                           const Losses& losses, std::vector<bool> in_data);

}  // namespace faultline
