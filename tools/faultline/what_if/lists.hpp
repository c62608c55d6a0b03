// PowerShell passes the list a,b to a script as the one word "a b".
#pragma once

#include <string>

#include "sim/scenario/json/document.hpp"

namespace faultline::what_if {

/// Puts commas back between the items of a list. A space stays before a unit, in a range or a
/// formula, in a name that the scenario has, and in a text that has commas.
std::string with_commas(const std::string& list, const Json& scenario = {});

/// Does so for the settings after the name of a store or a part, as in "quorum:ap R=1".
std::string with_commas_in_name(const std::string& word);

}  // namespace faultline::what_if
