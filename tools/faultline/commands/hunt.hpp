// `faultline hunt`: throws random faults at a scenario until a claim breaks, then makes the
// scenario as small as it can be and still break it.
#pragma once

#include <string>

#include "sim/experiment/hunt/search.hpp"

#include "tools/faultline/help/help.hpp"

namespace faultline {

struct HuntCommandOptions : HuntOptions {
  std::vector<std::string> overrides;
  bool seeds_given = false;
  bool path_given = true;  ///< false if the scenario was found by its name
  bool json = false;
  bool no_report = false;
  std::string out;  ///< the file for what was found
};

void add_hunt_options(CLI::App& command, HuntCommandOptions& options);

/// The exit status: ok if the claim held throughout, unmet if it broke (the smallest scenario found
/// is then in options.out), undecided if some runs could not be judged and none broke it. The same
/// whatever the number of jobs. Throws BadInput.
int hunt_command(const HuntCommandOptions& options);

}  // namespace faultline
