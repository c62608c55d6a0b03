// Shows the witness of a violation as a table.
#pragma once

#include <string>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/check/isolation/isolation.hpp"

namespace faultline {

/// The operations, numbered, and below them the explanation, which refers to these numbers.
/// `lines`: from lines_of_events(), or empty.
std::string witness_table(const History& history, const Witness& witness,
                          const std::vector<std::size_t>& lines);
/// The dependencies of a cycle, or the explanation of an anomaly that is not a cycle.
std::string witness_table(const TransactionHistory& history, const AnomalyWitness& witness);

}  // namespace faultline
