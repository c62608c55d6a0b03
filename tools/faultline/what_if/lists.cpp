#include "tools/faultline/what_if/lists.hpp"

#include <algorithm>
#include <cctype>

#include "sim/core/unit_spellings.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/chains/parts.hpp"
#include "tools/faultline/what_if/line.hpp"

namespace faultline::what_if {
namespace {

/// Replaces each space for which `separates(before, next)` holds. `next` is the word after it.
template <class Test>
std::string with_spaces_replaced(std::string text, Test separates) {
  if (text.contains(',')) return text;
  for (std::size_t at = 1; at + 1 < text.size(); ++at) {
    if (text[at] != ' ' || text[at - 1] == ' ' || text[at - 1] == '+') continue;
    const std::string before = text.substr(0, at);
    const std::string next = text.substr(at + 1, text.find_first_of(" @+", at + 1) - at - 1);
    const auto names_unit = [&](Unit unit) {
      return in_standard_unit("1" + next, unit).has_value();
    };
    const bool is_unit =
        !next.empty() && std::isdigit(static_cast<unsigned char>(before.back())) != 0 &&
        std::isdigit(static_cast<unsigned char>(next[0])) == 0 &&
        std::ranges::any_of(
            std::array{Unit::duration, Unit::rate, Unit::size, Unit::bandwidth, Unit::fraction},
            names_unit);
    if (!next.empty() && !is_unit && separates(before, next)) text[at] = ',';
  }
  return text;
}

}  // namespace

std::string with_commas(const std::string& list, const Json& scenario) {
  if (list.find_first_of("([{\"") != std::string::npos || list.contains("..") ||
      list.contains(" of ") || list.contains(" in "))
    return list;
  for (const Json& named :
       {member_at(scenario, {"services"}), member_at(scenario, {"topology", "regions"})}) {
    for (const auto& each : named.items()) {
      if (each.key().contains(' ') && list.contains(each.key())) return list;
    }
  }
  return with_spaces_replaced(list, [](const std::string&, const std::string&) { return true; });
}

std::string with_commas_in_name(const std::string& word) {
  if (names_file(word)) return word;
  // Values such as "repeatable read" have spaces of their own.
  return with_spaces_replaced(word, [](const std::string& before, const std::string& next) {
    const std::string link = before.substr(before.rfind('+') + 1);
    const auto part = find_part(link.substr(0, link.find(':')));
    return link.contains(':') && (next.contains('=') || (part && part->setting_for(next)) ||
                                  link.substr(0, link.rfind('=')).ends_with("regions"));
  });
}

}  // namespace faultline::what_if
