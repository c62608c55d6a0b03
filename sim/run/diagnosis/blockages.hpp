// Counts the requests of an episode by the obstacle that failed them or held them up.
#pragma once

#include <span>
#include <vector>

#include "sim/run/diagnosis/baseline.hpp"

namespace faultline {

/// Fills in `blockages`: in order of time if they took turns, else the largest first. A limit that
/// is full only of blocked requests is dropped. Returns an attempt for each sampled request
/// that was blocked.
std::vector<BlockedAttempt> find_blockages(const Run& run, const ChargeLedger& ledger,
                                           const LatencyBaseline& baseline, Episode& episode);

/// One for each service, obstacle and setting; without shares.
std::vector<Blockage> group_by_obstacle(const Run& run, std::span<const BlockedAttempt> blocked);

/// Returns the span of the service that made the attempt, directly or through a store's routers.
const RequestSpan& client_span(const Run& run, const BlockedAttempt& attempt);

}  // namespace faultline
