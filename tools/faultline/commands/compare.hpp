// `faultline compare`: scenarios side by side, with one seed, or with many and what that proves.
#pragma once

#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/commands/trials.hpp"

namespace faultline {

/// comparison.json of single runs, from their results in these folders below it.
Json comparison_of(const std::vector<Json>& results, const Json& folders);

/// comparison.json of trials, one set for each scenario.
Json comparison_of(const std::vector<const Scenario*>& scenarios, const std::vector<TrialSet>& sets,
                   const Json& folders, const std::vector<std::string>& metrics);

/// The folder of each scenario below that of the comparison, in its order.
Json folder_names(const std::vector<std::string>& folders);

/// As the user typed them. A file, or a name that is given twice, has the name of its folder.
Json typed_names(const RunOptions& options, Json folders);

/// Scenarios of one name are told apart by their folders, in all that is said and written of them.
void tell_apart(std::vector<Scenario>& scenarios, const Json& folders);

}  // namespace faultline
