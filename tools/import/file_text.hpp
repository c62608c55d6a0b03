// The text of an imported scenario and of its overlay.
#pragma once

#include <string>

#include "tools/import/imported.hpp"

namespace faultline::traces {

/// Laid out for editing, under a comment with its checksum.
std::string scenario_text(const Json& scenario);

/// Whether scenario_text() wrote this text, and it is unchanged.
bool is_unedited_import(const std::string& text);

/// The overlay `existing` (or a new one), with a commented line for each question that `answers`
/// lacks. All that the user wrote stays.
std::string overlay_text(const std::string& existing, const Json& answers,
                         const std::vector<Question>& questions);

/// `text`, which is the object `entries`, with the members of each key's replacement in that key's
/// place. An entry whose replacement is empty becomes a comment. All other text stays.
std::string with_entries_replaced(const std::string& text, const Json& entries,
                                  const std::map<std::string, Json>& replacements);

}  // namespace faultline::traces
