// What results tell of a global index.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::secondary_index {

/// The index says of a row what that is. Number: the row's key.
inline constexpr EventKind entry_made{"entry made", "entries"};
/// The index said something else of a row, and nobody would have changed that. Number: its key.
inline constexpr EventKind entry_mended{"entry mended", "mended"};

}  // namespace faultline::secondary_index
