// Parameters that mean nothing in the company of others: to accept them would let somebody believe
// that they do.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "sim/model/catalog.hpp"

namespace faultline {

/// For a model's settle(): refuses those of `names` that a scenario has changed. `why` says what is
/// wrong (what would be right).
inline void refuse_unheeded(const ParameterList& list, const void* parameters,
                            std::initializer_list<std::string_view> names, const std::string& why,
                            Settlement& out) {
  for (const std::string_view name : names) {
    if (list.read(parameters, name) == list.find(name)->default_value) continue;
    out.problems.push_back({std::string(name), why});
  }
}

}  // namespace faultline
