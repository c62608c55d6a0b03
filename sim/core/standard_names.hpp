// Standard names of scenario keys and choices that also have an older spelling.
//
// Input may use either. Help, messages and the schema show the standard name. Parameter tables and
// the scenario as run keep the old one, so that plug-ins and the digests of results do not change.
#pragma once

#include <string_view>

namespace faultline {

/// "max_hints" for "most_hints"; any other key is returned unchanged.
std::string_view standard_key(std::string_view key);

/// The standard name of an old key, or the old name of a standard one; else `key` itself.
std::string_view other_spelling(std::string_view key);

/// "sequential" for the choice "in_turn" of "calls"; any other choice is returned unchanged.
std::string_view standard_choice(std::string_view key, std::string_view choice);

}  // namespace faultline
