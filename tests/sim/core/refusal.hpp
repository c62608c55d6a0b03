// What is said of a value that a parameter does not take.
#pragma once

#include <string>
#include <string_view>

#include <doctest/doctest.h>

#include "sim/core/parameters.hpp"

namespace faultline::testing {

/// "nothing is wrong" if it takes the value. Afterwards the settings must be as before.
template <class Settings>
std::string refusal_in(const ParameterTable<Settings>& table, std::string_view name,
                       const ParameterValue& value) {
  Settings settings;
  try {
    table.assign(&settings, name, value);
  } catch (const BadValue& error) {
    CHECK(table.read(&settings, name) == table.find(name)->default_value);
    return error.what();
  }
  return "nothing is wrong";
}

}  // namespace faultline::testing
