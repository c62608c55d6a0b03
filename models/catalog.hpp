// What comes with faultline. What plug-ins bring is added when the program starts.
#pragma once

#include "sim/model/registry.hpp"

namespace faultline {

/// All that the family.cpp of each family has registered.
Registry& registry();

inline const Catalog& catalog() { return registry().models(); }

}  // namespace faultline
