// Checks read-your-writes for "read_after_write", and monotonic reads for "read_again".
#pragma once

#include <cstdint>
#include <functional>

#include "sim/check/history/run_history.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// Whether all that the read returned is certainly older than the write.
bool misses_write(const RunHistory& history, const Operation& read, const Operation& write);

/// Visits each answered read that directly follows an acknowledged write of its session and key.
void for_each_read_back(const RunHistory& history, std::uint16_t workload,
                        const std::function<void(OperationId read, bool missed)>& visit);

/// Visits each answered read that repeats the answered read before it in its session.
void for_each_reread(const RunHistory& history, std::uint16_t workload,
                     const std::function<void(OperationId read, bool went_back)>& visit);

/// Counts the reads of both kinds that a workload sent in [from, to). They follow from its other
/// requests, so a load or a capacity, which is a rate of arrivals, leaves them out.
std::size_t follow_up_reads(const Scenario& scenario, const RunHistory& history,
                            std::size_t workload, Time from, Time to);

}  // namespace faultline
