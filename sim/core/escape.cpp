#include "sim/core/escape.hpp"

#include <algorithm>
#include <bit>
#include <charconv>

#include <fmt/format.h>

#include "sim/os/os.hpp"

namespace faultline {
namespace {

/// The UTF-8 character that `text` starts with, or its first byte if that starts none.
std::string_view first_character(std::string_view text) {
  const auto length =
      static_cast<std::size_t>(std::countl_one(static_cast<unsigned char>(text.front())));
  const bool valid = length >= 2 && length <= 4 && length <= text.size() &&
                     std::ranges::all_of(text.substr(1, length - 1), [](char c) {
                       return std::countl_one(static_cast<unsigned char>(c)) == 1;
                     });
  return text.substr(0, valid ? length : 1);
}

bool is_control_character(std::string_view character) {
  const auto code = static_cast<unsigned char>(character.back());
  if (character.size() > 1 && character.front() != '\xC2') return false;
  return code < 0x20 || (code >= 0x7F && code < 0xA0);
}

bool is_negative_number(std::string_view text) {
  if (text.size() < 2 || text[0] != '-' || text[1] < '0' || text[1] > '9') return false;
  double number = 0;
  const char* const end = text.data() + text.size();
  return os::from_chars(text.data(), end, number).ptr == end;
}

bool looks_like_formula(std::string_view text) {
  const std::size_t start = text.find_first_not_of("' ");
  return start != std::string_view::npos && start == text.find_first_of("=+-@\t\r\n") &&
         !is_negative_number(text);
}

}  // namespace

bool has_control(std::string_view text, std::string_view allowed) {
  return escape_controls(text, allowed).size() != text.size();
}

std::string escape_controls(std::string_view text, std::string_view allowed) {
  std::string escaped;
  escaped.reserve(text.size());
  while (!text.empty()) {
    const std::string_view character = first_character(text);
    if (is_control_character(character) && !allowed.contains(character)) {
      escaped += fmt::format("\\u{:04x}", static_cast<unsigned char>(character.back()));
    } else {
      escaped += character;
    }
    text.remove_prefix(character.size());
  }
  return escaped;
}

std::string csv_field(std::string_view text) {
  std::string field = looks_like_formula(text) ? "'" : "";
  // Spreadsheets also split at semicolons and tabs, which would start a new cell.
  if (text.find_first_of(",;\t\"\r\n") == std::string_view::npos) {
    field += text;
    return field;
  }
  for (const char c : text) field.append(c == '"' ? 2 : 1, c);
  return '"' + field + '"';
}

std::string_view unescaped_cell(std::string_view cell) {
  return cell.substr(cell.starts_with('\'') && looks_like_formula(cell) ? 1 : 0);
}

}  // namespace faultline
