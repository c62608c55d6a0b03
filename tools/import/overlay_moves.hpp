// Keeps the meaning of an overlay's lines. The next import may rename a service, split an endpoint,
// or put a step at another position.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/document.hpp"

#include "tools/import/imported.hpp"

namespace faultline::traces {

struct MovedOverlay {
  std::string text;
  std::vector<std::string> notes;  ///< on each line that has moved, or may have
};

/// `text` is the overlay's. `before` is the scenario that it was written for, or null. The lines of
/// a vanished service become comments. Throws BadInput for ambiguous lines.
MovedOverlay move_overlay(const Document& overlay, const std::string& text, const Json& before,
                          const Imported& after);

}  // namespace faultline::traces
