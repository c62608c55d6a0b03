// The answer of a comparison: what each run gains, what it pays and why, and one table.
#pragma once

#include <optional>
#include <vector>

#include "sim/findings/table.hpp"
#include "sim/summary/compared.hpp"

namespace faultline::findings {

struct Comparison {
  Findings findings;
  std::vector<Row> table;
  std::optional<Row> leading{};  ///< the quantity that differs most
};

Comparison compare_runs(const std::vector<summary::ComparedRun>& runs);

}  // namespace faultline::findings
