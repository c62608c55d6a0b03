// Pairs of committed transactions of which each has replaced a version that the other read.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/check/history/run_history.hpp"

namespace faultline {

struct CrossedTransactions {
  /// The later transaction of each pair that wrote different rows.
  std::vector<OperationId> write_skews;
  /// Each tells the first such pair as a clause, and is empty if there is none.
  std::string write_skew_example, lost_update_example;
};

CrossedTransactions find_crossed_transactions(const RunHistory& history, std::uint16_t workload);

}  // namespace faultline
