// Bad input with nothing in a file to point at: an option, or a file as a whole.
#pragma once

#include <string>

#include "sim/scenario/json/document.hpp"

namespace faultline {

/// Throws BadInput. `place` is the option or the file, and `what` has the problem and the remedy.
[[noreturn]] inline void refuse(const std::string& place, const std::string& what) {
  throw BadInput({Problem{place, 0, 0, "", what}});
}

}  // namespace faultline
