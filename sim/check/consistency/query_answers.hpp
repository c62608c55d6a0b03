// What is wrong with answers to queries by attribute: rows that they miss, and rows that they show
// though these have another attribute now. Of a secondary index that is told of writes later, that
// is how far it is behind.
//
// As with stale reads (staleness.hpp) only what is certain counts: that a row had the attribute, or
// had not, for as long as the query took, in every order of the writes that respects real time. So
// these are lower bounds.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/check/history/operation.hpp"

namespace faultline {

/// One answered query.
struct QueryAnswer {
  OperationId query = 0;
  std::uint32_t missed = 0;    ///< rows
  std::uint32_t outdated = 0;  ///< rows
  /// For how long the first of the missed rows had been there when the query began; zero if none.
  Duration behind{};
};

/// The answered queries of `workload`, in order of invocation, for an attribute of so many `values`
/// (check/history/attribute.hpp). `writers`: all workloads that use the same data. An answer as
/// long as one can be (most_found) is left out, since nobody knows what did not fit. O(n log n),
/// and as much again as there are rows in answers.
std::vector<QueryAnswer> measure_queries(const History& history, std::uint16_t workload,
                                         std::uint32_t values,
                                         std::span<const std::uint16_t> writers);

}  // namespace faultline
