// Exports of the last N traces of each service cover different periods. Only the period that they
// share has the real rate and mix of requests.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "tools/import/recording.hpp"

namespace faultline::traces {

/// Removes the traces outside the period that the files share, for each service at which traces
/// begin, unless they have the same rate as those within it. `spans` are in order of their traces.
void keep_shared_period(std::deque<CompactSpan>& spans, std::vector<std::string>& notes);

}  // namespace faultline::traces
