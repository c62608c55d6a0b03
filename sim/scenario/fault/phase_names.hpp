// The names of phases, which are their keys in results and in expectations.
#pragma once

#include <string>
#include <string_view>

namespace faultline {

inline constexpr const char* during_prefix = "during ";
inline constexpr const char* after_prefix = "after ";

inline bool is_during_fault(std::string_view phase) { return phase.starts_with(during_prefix); }
inline bool is_after_fault(std::string_view phase) { return phase.starts_with(after_prefix); }
inline bool is_during_or_after_fault(std::string_view phase) {
  return is_during_fault(phase) || is_after_fault(phase);
}

}  // namespace faultline
