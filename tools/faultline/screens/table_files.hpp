// A study's page as files for documents and spreadsheets.
#pragma once

#include <string>

#include "sim/findings/comparison/study.hpp"

namespace faultline {

/// Whether the text still matches the digest that study_markdown() put in its first line.
bool is_unedited_markdown(const std::string& text);

std::string study_markdown(const findings::Page& page,
                           const std::vector<findings::StudiedCondition>& conditions,
                           const Json& study);
/// Cells are numbers in base units, or else words.
std::string study_csv(const findings::Page& page, const summary::Names& designs);
/// Each condition is a suite, with a test for each design and objective.
std::string study_junit(const std::vector<findings::StudiedCondition>& conditions);

}  // namespace faultline
