// Some of the settings that others have declared: the lines of their table that are for the user to
// set here, too.
//
//   included_only(&Parameters::rules, raft::Raft::parameters(), {"heartbeat", "timeout"})
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "sim/core/parameters.hpp"

namespace faultline {

/// As included() does with all lines. `names`: as the table has them.
template <class T, class Part>
ParameterLines<T> included_only(Part T::*member, const ParameterTable<Part>& table,
                                std::initializer_list<std::string_view> names) {
  ParameterLines<T> all = included(member, table);
  std::erase_if(all.lines, [&](const detail::AnyParameter& line) {
    return std::find(names.begin(), names.end(), line.info.name) == names.end();
  });
  return all;
}

}  // namespace faultline
