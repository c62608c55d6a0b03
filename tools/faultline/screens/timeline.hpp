// Draws the picture of a page with characters.
#pragma once

#include <string>

#include "sim/findings/page.hpp"

namespace faultline {

/// Its bars if it has any, and otherwise its timelines. A picture ends with a blank line.
std::string picture_text(const findings::Page& page);

}  // namespace faultline
