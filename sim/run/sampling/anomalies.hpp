// Stale reads of a large run: exactly those that check/consistency/staleness.hpp finds in a history
// in memory, from two scans. Memory holds the keys that were written, the versions that will still
// be read, and a few bits for each operation.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "sim/check/consistency/staleness.hpp"
#include "sim/check/consistency/versions.hpp"
#include "sim/check/history/run_history.hpp"

namespace faultline {

/// Operations that together are likely to violate some check. The first is the one that went wrong.
using Suspect = std::vector<OperationId>;

struct Anomalies {
  std::uint64_t operations = 0;              ///< gets and puts, parts included
  std::uint64_t reads = 0;                   ///< answered gets
  StalenessBound staleness{0, Duration{0}};  ///< the smallest that held
  std::vector<Suspect> suspects;             ///< the first, and others evenly spread over all
};

/// Scans the operations of `workloads`, each of whose writes must store its ID plus one. `on_stale`
/// is called for stale and for inverted reads, in order of invocation.
Anomalies find_anomalies(const RunHistory& history, std::span<const std::uint16_t> workloads,
                         std::size_t max_suspects,
                         const std::function<void(const ReadStaleness&)>& on_stale);

/// Copies an operation of `history`, with the values that it returned.
void append_to(History& copy, const RunHistory& history, const Operation& operation);

}  // namespace faultline
