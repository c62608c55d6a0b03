// Which point of a sweep to choose, why, and what that choice gives up.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/findings/finding.hpp"

namespace faultline::findings {

/// A point that ran to its end.
struct Candidate {
  std::string settings;   ///< "read_quorum 2, timeout 50ms"
  bool is_base = false;   ///< it has the scenario's own settings
  std::size_t unmet = 0;  ///< expectations that some trial missed
  summary::Harms harms;
  bool lacks_harms = false;  ///< an earlier release stored only what its charts needed
};

/// Empty with fewer than two points. `conditions` are the varied parameters that describe what a
/// design faces, such as the load.
Findings findings_of_sweep(const std::vector<Candidate>& points, const Names& conditions);

/// Sentences on how points are ranked.
std::string ranking_text();

/// The harms in which the answer of a search is worse than `least`, which keep_least_harms() has
/// labelled with the numbers of the other points.
Names trade_offs_of(summary::Harms answer, summary::Harms least);

}  // namespace faultline::findings
