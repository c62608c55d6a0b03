// What the terminal says of the limits and the precision of many trials.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/json/json.hpp"

namespace faultline {

/// The limits that trials ran into, and the precision that they reached. `prefix` begins each line.
std::string trial_caveats(const Json& trials, const std::string& prefix);

/// Says that the trials were interrupted; empty if they were not.
std::string partial_trials_line(const Json& trials);

/// Says how many differences in comparison.json are significant, and by which test.
std::string paired_test_text(const Json& comparison);

/// The line that says that percentiles are approximate, of a large run or of its trials; else
/// empty.
std::string large_run_line(const Json& result, const std::string& prefix = "");

/// The line that says that a workload reached most_operations; `where` is as "in 2 of 3 trials".
std::string cut_short_line(const std::string& workload, const std::string& where);

/// What an interval without width says: that trials agree, not that nothing else can happen.
std::string alike_in_all(const std::string& figure, std::uint64_t trials);

}  // namespace faultline
