// The name of an edit. Its words are in tools/report/edits.json, which charts and the lab read too.
#pragma once

#include <string>

namespace faultline::what_if {

/// Returns "8 cores" for "cores=8", and "db with 8 cores" for "db.cores=8".
std::string label_of(const std::string& edit);

}  // namespace faultline::what_if
