// What all readers of files do with words and numbers, whatever the locale.
#pragma once

#include <charconv>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

/// Converts only ASCII letters.
std::string in_lower_case(std::string_view text);

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words);

/// The finite number that is all of `text`.
std::optional<double> finite_number(std::string_view text);

/// The decimal integer that is all of `text`, if the type can hold it.
template <class Integer>
std::optional<Integer> integer_in(std::string_view text) {
  Integer number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// The parts between separators, empty ones too. There is at least one.
std::vector<std::string_view> split_at(std::string_view text, char separator);

void replace_all(std::string& text, std::string_view from, std::string_view to);

/// Any bytes for a message: cut short, in valid UTF-8, with control characters escaped.
std::string shown_text(std::string_view text);

/// "1 row", "2 rows".
std::string with_count(std::size_t number, std::string_view noun);

}  // namespace faultline
