#include "tools/import/file_text.hpp"

#include <algorithm>
#include <optional>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/trimmed.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/scenario/json/json_parser.hpp"
#include "sim/scenario/json/strict.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t line_width = 130;
constexpr std::string_view question_mark = "  // ? ";
constexpr const char* empty_overlay =
    "// What the traces do not show. Each commented line is a guess: remove its first // and put "
    "in\n"
    "// the real value. Any other setting works too, as with --set. Every command applies this "
    "file\n"
    "// to the scenario, and the next import keeps your lines.\n"
    "{\n"
    "}\n";

std::string key_text(const Json& parent, const std::string& key) {
  return parent.is_object() ? Json(key).dump() + ": " : "";
}

/// Each step, endpoint and service begins a line; plain settings share lines.
void lay_out(const Json& value, std::size_t indent, std::string& out) {
  const auto fits = [&](const std::string& text) {
    return out.size() - out.rfind('\n') + text.size() <= line_width;
  };
  if (const std::string line = one_line(value); fits(line) || !value.is_structured()) {
    out += line;
    return;
  }
  const bool is_list = indent <= 2 || value.is_array() || value.front().is_structured();
  const bool is_wrapper = indent > 6 && value.is_object() && value.size() == 1;
  out += value.is_object() ? '{' : '[';
  bool first = true;
  std::size_t inner = indent;
  for (const auto& [key, item] : value.items()) {
    const std::string head = key_text(value, key);
    if (!first) out += ',';
    const bool has_steps = item.is_structured() && !item.empty() && item.front().is_structured();
    const bool shares = is_wrapper || !is_list || (indent > 0 && !first && !item.is_structured());
    if (!shares || !(first || fits(has_steps ? head : head + one_line(item)))) {
      inner = indent + 2;
      out += '\n' + std::string(inner, ' ');
    } else if (!first) {
      out += ' ';
    }
    out += head;
    lay_out(item, inner, out);
    first = false;
  }
  if (indent == 0) out += '\n';
  out += value.is_object() ? '}' : ']';
}

std::string header_for(const std::string& body) {
  return fmt::format(
      "// Written by faultline import (checksum {}). Changes in the overlay survive the next "
      "one.\n",
      digest_of(body).substr(0, 8));
}

/// The end of the string, comment, word or single character at `at` of JSON text.
std::size_t token_end(const std::string& text, std::size_t at) {
  std::size_t end = at + 1;
  if (text[at] == '"') {
    while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2U : 1U;
    ++end;
  } else if (text[at] == '/') {
    end =
        text[end] == '/' ? text.find('\n', at) : std::min(text.find("*/", at + 2), text.size()) + 2;
  } else {
    end = std::max(end, text.find_first_of("{}[],:/\" \t\r\n", at));
  }
  return std::min(end, text.size());
}

/// `rest`: what follows `entry` in its file.
std::string commented_out(std::string entry, std::string_view rest) {
  const std::string mark = "// set aside: ";
  replace_all(entry, "\n", "\n" + mark);
  rest.remove_prefix(std::min(rest.find_first_not_of(", \t\r"), rest.size()));
  return mark + entry + (rest.starts_with('\n') || rest.starts_with("//") ? "," : ",\n");
}

}  // namespace

std::string scenario_text(const Json& scenario) {
  std::string body;
  lay_out(scenario, 0, body);
  body += '\n';
  return header_for(body) + body;
}

bool is_unedited_import(const std::string& text) {
  std::string plain = text;
  std::erase(plain, '\r');
  return plain.starts_with(header_for(plain.substr(plain.find('\n') + 1)));
}

std::string with_entries_replaced(const std::string& text, const Json& entries,
                                  const std::map<std::string, Json>& replacements) {
  const auto part = [&](std::size_t from, std::size_t to) { return text.substr(from, to - from); };
  std::string result;
  std::optional<std::size_t> key_start;
  std::size_t value_start = 0;
  bool drops_comma = false;
  int depth = 0;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end) {
    end = token_end(text, at);
    const std::string token = part(at, end);
    if (depth == 1) value_start = at;
    depth += is_one_of(token, {"{", "["}) - is_one_of(token, {"}", "]"});
    if (!key_start) {
      if (depth == 1 && token.starts_with('"')) {
        key_start = at;
      } else if (token != "," || !std::exchange(drops_comma, false)) {
        result += token;
      }
      continue;
    }
    if (depth != 1 || token.find_first_of(":/ \t\r\n") == 0) continue;
    const std::size_t key_end = token_end(text, *key_start);
    const std::string literal = part(*key_start, key_end);
    const auto key = parse_strict(literal).get<std::string>();
    std::vector<std::string> lines;
    for (const auto& [pointer, value] : replacements.at(key).items()) {
      lines.push_back((pointer == key ? literal : Json(pointer).dump()) +
                      part(key_end, value_start) +
                      (value == entries[key] ? part(value_start, end) : value.dump()));
    }
    drops_comma = lines.empty();
    result += lines.empty()
                  ? commented_out(part(*key_start, end), std::string_view(text).substr(end))
                  : fmt::format("{}", fmt::join(lines, ",\n  "));
    key_start.reset();
  }
  return result;
}

std::string overlay_text(const std::string& existing, const Json& answers,
                         const std::vector<Question>& questions) {
  std::string open;
  for (const Question& question : questions) {
    if (answers.contains(question.pointer)) continue;
    const std::string line =
        fmt::format("{}: {},", Json(question.pointer).dump(), question.guess.dump());
    open += fmt::format("  // {:<48}{}{}\n", line, question_mark, question.decides);
  }
  // The questions come first, so that each one's comma is right.
  std::istringstream lines(trimmed(existing).empty() ? empty_overlay : existing);
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    const std::string_view content = trimmed(line);
    if (content.starts_with("// \"/") && line.contains(question_mark)) continue;
    if (content.starts_with('{') && !open.empty()) {
      const std::string rest(trimmed(content.substr(1)));
      text +=
          fmt::format("{{\n{}{}", std::exchange(open, ""), rest.empty() ? "" : "  " + rest + "\n");
    } else {
      text += line + '\n';
    }
  }
  return text + open;
}

}  // namespace faultline::traces
