#include "sim/core/encoding.hpp"

#include <array>
#include <iterator>
#include <string_view>

#include <boost/locale/utf.hpp>

namespace faultline {
namespace {

template <class CodeUnit>
std::string transcoded(std::string_view bytes, bool big_endian) {
  namespace utf = boost::locale::utf;
  constexpr std::size_t width = sizeof(CodeUnit);
  constexpr utf::code_point replacement = 0xFFFD;
  std::basic_string<CodeUnit> units(bytes.size() / width, CodeUnit{});
  for (std::size_t i = 0; i < units.size() * width; ++i) {
    const std::size_t shift = 8 * (big_endian ? width - 1 - i % width : i % width);
    const utf::code_point byte = static_cast<unsigned char>(bytes[i]);
    units[i / width] |= static_cast<CodeUnit>(byte << shift);
  }
  std::string text;
  for (auto next = units.begin(); next != units.end();) {
    const auto first = next;
    utf::code_point point = utf::utf_traits<CodeUnit>::decode(next, units.end());
    if (!utf::is_valid_codepoint(point)) {
      point = replacement;
      next = first + 1;
    }
    utf::utf_traits<char>::encode(point, std::back_inserter(text));
  }
  if (bytes.size() % width != 0) {
    utf::utf_traits<char>::encode(replacement, std::back_inserter(text));
  }
  return text;
}

}  // namespace

std::string decoded_text(std::string bytes) {
  using namespace std::string_view_literals;
  const std::string_view all = bytes;
  if (all.starts_with("\xFF\xFE\0\0"sv)) return transcoded<char32_t>(all.substr(4), false);
  if (all.starts_with("\0\0\xFE\xFF"sv)) return transcoded<char32_t>(all.substr(4), true);
  if (all.starts_with("\xFF\xFE")) return transcoded<char16_t>(all.substr(2), false);
  if (all.starts_with("\xFE\xFF")) return transcoded<char16_t>(all.substr(2), true);
  if (all.starts_with("\xEF\xBB\xBF")) {
    bytes.erase(0, 3);
    return bytes;
  }
  // In UTF-16, the high byte of every digit, separator and Latin letter is zero.
  const std::string_view start = all.substr(0, 4096);
  std::array<std::size_t, 2> zeros{};
  for (std::size_t i = 0; i < start.size(); ++i) zeros[i % 2] += start[i] == '\0' ? 1 : 0;
  for (const std::size_t high : {0U, 1U}) {
    if (zeros[high] > start.size() / 8 + 1 && zeros[high] > 4 * zeros[1 - high]) {
      return transcoded<char16_t>(all, high == 0);
    }
  }
  return bytes;
}

}  // namespace faultline
