// What the settings of compared runs guarantee or risk, and under which conditions.
#pragma once

#include "sim/findings/comparison/quantities.hpp"

namespace faultline::findings {

/// Whether the settings of all runs allow stale reads, and for the same reason.
bool share_stale_risk(const ComparedRuns& runs);

/// Returns the strongest checks, and the risks that some run has but did not meet.
Quantities quantities_of_guarantees(const ComparedRuns& runs);

/// The conditions that the rest of an answer leaves out, with their settings.
struct StatedConditions {
  Findings findings;  ///< They are details.
  Names remarks;      ///< The short screen needs these sentences of them.
};

/// `told`: the causes that the findings give.
StatedConditions conditions_of(const ComparedRuns& runs, const std::vector<Row>& table,
                               const std::set<std::string>& told);

}  // namespace faultline::findings
