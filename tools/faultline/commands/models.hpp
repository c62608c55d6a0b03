// `faultline models`: the reference of models, workload types and presets.
#pragma once

#include <string>
#include <vector>

namespace faultline {

/// Every name that models_command() accepts.
std::vector<std::string> documented_names();

/// Describes `name`, or lists everything if it is empty. Throws BadInput if it is unknown.
int models_command(const std::string& word);

}  // namespace faultline
