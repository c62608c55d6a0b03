// The groups into which faults split the clients of a workload.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/check/history/operation.hpp"

namespace faultline {

class Run;

/// Clients are on one side if no partition separates them. A zone that went unserved while the rest
/// of its region was served, as when its nearest node hangs, is a side of its own.
struct Sides {
  /// Each reads after "in": "the minority", "us-east-1/b". Empty if no region is split.
  std::vector<std::string> names;
  std::vector<std::uint8_t> by_session;

  /// An index into `names`; 0 without sides.
  std::uint8_t of(const Operation& operation) const {
    return names.empty() ? 0 : by_session[operation.session];
  }
};

Sides sides_of(const Run& run, std::uint16_t workload);

/// By partitions alone, and also where each side consists of whole regions.
Sides sides_of_partitions(const Run& run, std::uint16_t workload);

}  // namespace faultline
