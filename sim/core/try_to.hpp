// For callers that ask whether something parses or resolves, and go on if it does not.
#pragma once

#include <expected>
#include <string_view>
#include <type_traits>

#include "sim/core/units.hpp"

namespace faultline {

/// Returns the result of `function`, or the `Exception` that it throws.
template <class Exception, class Function>
std::expected<std::invoke_result_t<Function&>, Exception> try_to(Function function) {
  try {
    if constexpr (std::is_void_v<std::invoke_result_t<Function&>>) {
      function();
      return {};
    } else {
      return function();
    }
  } catch (const Exception& error) {
    return std::unexpected(error);
  }
}

inline std::expected<double, BadValue> try_parse_quantity(std::string_view text, Unit unit) {
  return try_to<BadValue>([&] { return parse_quantity(text, unit); });
}

}  // namespace faultline
