// What must hold of the readers of histories for any bytes whatever.
#pragma once

#include <string>

namespace faultline::testing {

/// What `text` shows to be wrong with the readers, or nothing. Under every model they must either
/// refuse it with its place, or give a history that loses no invocation and that the checkers can
/// judge. A term, and a history.jsonl, must be the same when written and read again.
std::string broken_history_property(const std::string& text);

}  // namespace faultline::testing
