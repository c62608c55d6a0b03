#include "tools/import/statements.hpp"

#include <algorithm>
#include <cctype>
#include <string>

#include "sim/core/plain_text.hpp"

namespace faultline::traces {
namespace {

/// Removes and returns the next word, quoted text or mark. It is empty at the end.
std::string_view take_token(std::string_view& text) {
  text = after_comments(text);
  const auto is_letter = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c > 127;
  };
  auto length = static_cast<std::size_t>(std::ranges::find_if_not(text, is_letter) - text.begin());
  if (length == 0 && !text.empty()) {
    const bool is_quote = text[0] == '\'' || text[0] == '"' || text[0] == '`';
    length = is_quote ? std::min(text.find(text[0], 1), text.size() - 1) + 1 : 1;
  }
  const std::string_view token = text.substr(0, length);
  text.remove_prefix(length);
  return token;
}

}  // namespace

std::string_view after_comments(std::string_view text) {
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    if (!text.starts_with("--") && !text.starts_with("/*") && !text.starts_with("# ")) return text;
    const std::string_view closing = text[0] == '/' ? "*/" : "\n";
    const std::size_t end = std::min(text.find(closing), text.size()) + closing.size();
    text.remove_prefix(std::min(end, text.size()));
  }
}

bool statement_writes(std::string_view text) {
  bool imports = false;  // COPY does, unless it has a TO.
  int depth = 0;
  std::string previous = ";";
  for (std::string word; !(word = in_lower_case(take_token(text))).empty(); previous = word) {
    depth += static_cast<int>(word == "(") - static_cast<int>(word == ")");
    if (depth == 0 && word == "to") imports = false;
    if (previous == ";") {
      imports = imports || word == "copy";
      if (is_one_of(word, {"create", "alter", "drop", "truncate", "load", "refresh"})) return true;
    }
    if (!is_one_of(previous, {";", "(", ")", "batch"}) ||
        !is_one_of(word, {"insert", "update", "delete", "merge", "upsert", "replace"}))
      continue;
    // A function or a column of that name is followed by a mark.
    const std::string_view rest = after_comments(text);
    if (rest.find_first_of("(),.") != 0) return true;
  }
  return imports;
}

}  // namespace faultline::traces
