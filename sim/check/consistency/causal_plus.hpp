// The order of all writes on which causal+ rests, where there is one.
#pragma once

#include <optional>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/check/consistency/traces.hpp"

namespace faultline {

/// An order of all steps in which causes come first and every read returns the last of the writes
/// of its key that may have caused it. Nothing if there is none, or none was found within the
/// options' bounds; then `result` says what is wrong. `result`: as begun.
std::optional<std::vector<StepId>> find_arbitration(const Traces& traces,
                                                    const CheckOptions& options,
                                                    CheckResult& result);

/// The search for an order stops at the first cycle. If `result` is invalid, this raises its count
/// to that of the reads that violate causal consistency, each of which rules out such an order.
void count_causal_violations(const Traces& traces, const CheckOptions& options,
                             CheckResult& result);

}  // namespace faultline
