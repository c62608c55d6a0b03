// A result stores a service's notes as plain strings, so the kind of a note is its first words.
#pragma once

#include <string_view>

namespace faultline {

inline constexpr std::string_view preset_note_tag = "preset ";
inline constexpr std::string_view assumption_note_tag = "assuming that ";

}  // namespace faultline
