// Reads a parameter that is a list of objects, or an object of such lists.
#pragma once

#include "sim/scenario/reader/reading.hpp"

namespace faultline {

/// False if something is wrong with it, which has been reported. Defaults are not filled in.
bool read_objects(Reading& reading, const ParameterInfo::Objects& objects, void* settings,
                  const Located& at);

}  // namespace faultline
