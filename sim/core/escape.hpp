// Keeps text from being interpreted by what displays it: a terminal or a spreadsheet.
#pragma once

#include <string>
#include <string_view>

namespace faultline {

/// Whether UTF-8 `text` has a control character (C0, DEL or C1) that is not among `allowed`.
bool has_control(std::string_view text, std::string_view allowed = "");

/// `text` with each control character that is not among `allowed` written as in JSON (\u001b). A
/// byte that is not UTF-8 but is a C1 control in an 8-bit encoding counts as one.
std::string escape_controls(std::string_view text, std::string_view allowed = "");

/// A field of a CSV file, quoted where needed. Text that a spreadsheet would take for a formula
/// gets an apostrophe in front; negative numbers do not. Text that only looks escaped gets one
/// too, so a reader removes the first character of whatever matches ^'[' ]*[-=+@\t\r\n].
std::string csv_field(std::string_view text);
/// The text of a cell that csv_field() wrote, without that apostrophe.
std::string_view unescaped_cell(std::string_view cell);

}  // namespace faultline
