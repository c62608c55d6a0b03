#include "sim/core/plain_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>

#include <boost/locale/utf.hpp>
#include <fmt/format.h>

#include "sim/core/escape.hpp"
#include "sim/os/os.hpp"

namespace faultline {

std::string in_lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

std::optional<double> finite_number(std::string_view text) {
  double value = 0;
  const auto [end, error] = os::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size() || !std::isfinite(value)) return {};
  return value;
}

std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (std::size_t at = 0; at <= text.size(); at += parts.back().size() + 1)
    parts.push_back(text.substr(at, text.find(separator, at) - at));
  return parts;
}

void replace_all(std::string& text, std::string_view from, std::string_view to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != text.npos; at += to.size())
    text.replace(at, from.size(), to);
}

std::string shown_text(std::string_view text) {
  namespace utf = boost::locale::utf;
  constexpr std::size_t max_characters = 60;
  std::string shown;
  auto next = text.begin();
  for (std::size_t i = 0; i < max_characters && next != text.end(); ++i) {
    utf::code_point point = utf::utf_traits<char>::decode(next, text.end());
    if (!utf::is_valid_codepoint(point)) point = 0xFFFD;
    utf::utf_traits<char>::encode(point, std::back_inserter(shown));
  }
  return escape_controls(shown) + (next == text.end() ? "" : "...");
}

std::string with_count(std::size_t number, std::string_view noun) {
  return fmt::format("{} {}{}", number, noun, number == 1 ? "" : "s");
}

}  // namespace faultline
