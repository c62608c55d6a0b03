#include "tools/faultline/what_if/label.hpp"

#include <regex>

#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/json/strict.hpp"

namespace faultline {
extern const std::string_view edit_wording;
}

std::string faultline::what_if::label_of(const std::string& edit) {
  static const Json wording = parse_strict(edit_wording);
  if (edit.size() > 200) return edit;  // std::regex recurses for each character.
  const std::string dotted =
      std::regex_replace(edit, std::regex("^/(services|workloads)/([^/]+)/"), "$2.");
  std::smatch parts;
  if (!std::regex_match(dotted, parts, std::regex(R"((?:([\w-]+)\.)?/?([^=]+)(=[^\[{]+))")))
    return edit;
  const auto pattern = [](const Json& rule) { return std::regex(as_typed(rule[0])); };
  const std::string path = "/" + std::regex_replace(parts.str(2), std::regex("[.]"), "/");
  const auto known = std::ranges::find_if(
      wording["names"], [&](const Json& each) { return std::regex_search(path, pattern(each)); });
  std::string text = known != wording["names"].end()
                         ? as_typed((*known)[1])
                         : std::regex_replace(path.substr(1), std::regex("/"), " ");
  text += parts.str(3);
  for (const Json& rule : wording["phrases"])
    text = std::regex_replace(text, pattern(rule), as_typed(rule[1]));
  return parts[1].matched ? parts.str(1) + " with " + text : text;
}
