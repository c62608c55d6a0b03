// `faultline check` for registers and other single objects.
#pragma once

#include <string>
#include <vector>

#include "sim/check/consistency/objects.hpp"

#include "tools/faultline/commands/check/verdict.hpp"

namespace faultline::checking {

/// Every value of --model.
std::vector<std::string> checked_object_names();
/// Throws BadInput if --model names none.
const ObjectKind& object_kind(const JudgeOptions& options);
/// The exit status. Throws BadInput.
int check_objects(const History& history, CheckRequest& options);

}  // namespace faultline::checking
