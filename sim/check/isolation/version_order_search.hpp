// Decides the isolation levels that depend on an order of versions which the reads leave open.
//
// The search guesses one total order. If that breaks the level, it picks two adjacent versions
// that the offending cycle depends on and that nothing orders, and tries both of their orders. A
// branch ends when its assumptions alone break the level; the search then jumps back to the last
// assumption that this needed. The problem is NP-complete (Papadimitriou, JACM 1979), hence
// IsolationOptions::order_effort.
#pragma once

#include "sim/check/isolation/isolation.hpp"
#include "sim/check/isolation/transaction_versions.hpp"

namespace faultline::isolation {

/// Replaces the unknown verdicts of `result` where the effort suffices. `observations` has only the
/// proven successions, before and afterwards.
void search_version_orders(const TransactionHistory& history, const IsolationOptions& options,
                           Observations& observations, IsolationResult& result);

}  // namespace faultline::isolation
