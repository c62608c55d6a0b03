// The reruns ranked, and what they say of the diagnosis (docs/reference/tools/explain.md).
#pragma once

#include "sim/experiment/explain/reruns.hpp"

namespace faultline::explain {

using Reruns = std::vector<const Rerun*>;

struct Answer {
  const char* verdict = "";
  Reruns remedies, no_help, triggers, not_tried;
  std::size_t best = 0;               ///< so many of the first remedies really differ
  double starved = 0;                 ///< single changes to suspects that got no run
  const Rerun* proof = nullptr;       ///< a change to a suspect that helps
  const Rerun* trigger = nullptr;     ///< a test of the trigger that helps
  const Rerun* competitor = nullptr;  ///< without that workload, the symptom is gone
};

/// Judges the reruns of `evidence`, to which the answer points. Precondition: it has a baseline.
Answer rank_reruns(Outcomes& evidence);

}  // namespace faultline::explain
