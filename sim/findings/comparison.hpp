// The answer of a comparison: what each run gains, what it pays and why, and one table.
#pragma once

#include <vector>

#include "sim/findings/finding.hpp"
#include "sim/summary/compared.hpp"

namespace faultline::findings {

struct Comparison {
  struct Row {
    std::string title;
    Names cells{};                   ///< by run
    std::vector<Measured> values{};  ///< behind the cells; of availability, the share not served
    FAULTLINE_FIELDS(title, cells, values)
  };
  Findings findings;
  std::vector<Row> table;
  Row leading{};  ///< the quantity that differs most; without a title if none does
};

Comparison compare_runs(const std::vector<summary::ComparedRun>& runs);

}  // namespace faultline::findings
