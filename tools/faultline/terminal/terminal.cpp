#include "tools/faultline/terminal/terminal.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <unistd.h>

#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/output_filter.hpp"

namespace faultline::terminal {
namespace {

bool colours() {
  static const bool shown = [] {
    const char* no_color = std::getenv("NO_COLOR");
    const char* term = std::getenv("TERM");
    return isatty(STDOUT_FILENO) != 0 && (no_color == nullptr || *no_color == '\0') &&
           (term == nullptr || std::string(term) != "dumb");
  }();
  return shown;
}

std::size_t indent_after(const std::string& lead) {
  return lead == "  " ? 4 : std::max<std::size_t>(lead.size(), 2);
}

}  // namespace

std::string tinted(const std::string& text, Tone tone) {
  if (!colours() || tone == Tone::plain) return text;
  const char* code = "0";
  switch (tone) {
    case Tone::strong:
      code = "1";
      break;
    case Tone::good:
      code = "32";
      break;
    case Tone::bad:
      code = "31";
      break;
    case Tone::dim:
      code = "2";
      break;
    case Tone::plain:
      break;
  }
  return fmt::format("{0}[{1}m{2}{0}[0m", unfiltered('\x1b'), code, text);
}

std::string filled(const std::vector<std::string>& parts, const std::string& separator,
                   const std::string& lead) {
  const std::size_t page = std::min<std::size_t>(layout::page_width(), 100);
  const std::string indent(indent_after(lead), ' ');
  std::string text = lead;
  std::size_t column = layout::display_width(lead);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const std::string part = parts[i] + (i + 1 < parts.size() ? separator : "");
    if (i > 0 && column + layout::display_width(part) > page + (part.ends_with(' ') ? 1 : 0)) {
      text.resize(text.find_last_not_of(' ') + 1);
      text += "\n" + indent;
      column = indent.size();
    }
    text += part;
    column += layout::display_width(part);
  }
  return text + "\n";
}

std::string paragraph(const std::string& text, const std::string& lead) {
  return layout::wrap(lead, text, indent_after(lead));
}

Table::Table(const std::vector<std::string>& headings) {
  for (const std::string& title : headings)
    add_column(title, rows_[0].empty() ? Align::left : Align::right);
}

Table Table::of_words(const std::vector<std::string>& headings,
                      const std::vector<std::string>& numbers) {
  Table table;
  for (const std::string& title : headings)
    table.add_column(title, std::ranges::contains(numbers, title) ? Align::right : Align::left);
  return table;
}

void Table::add_column(std::string title, Align align) {
  rows_[0].push_back({std::move(title), Tone::strong, align});
}

void Table::add(std::vector<std::string> cells, Tone tone) {
  std::vector<Cell> row;
  for (std::string& cell : cells) row.push_back({std::move(cell), tone});
  rows_.push_back(std::move(row));
}

void Table::tint(std::size_t column, Tone tone) { rows_.back()[column].tone = tone; }

bool Table::wraps(std::size_t column) const {
  return column > 0 && column + 1 == rows_[0].size() && rows_[0][column].align == Align::left;
}

std::string Table::text(std::size_t indent) const {
  constexpr std::size_t min_wrapped_width = 30;
  std::vector<std::size_t> widths(rows_[0].size());
  if (widths.empty()) return "";
  for (const auto& row : rows_) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths.at(i) = std::max(widths.at(i), layout::display_width(row[i].text));
    }
  }
  std::string text;
  std::size_t from = 1;
  do {
    std::size_t to = from;
    for (std::size_t used = indent + widths[0]; to < widths.size(); ++to) {
      used += 2 + (wraps(to) ? std::min(widths[to], min_wrapped_width) : widths[to]);
      if (used > layout::page_width() && to > from) break;
    }
    text += (from > 1 ? "\n" : "") + block(widths, from, to, indent);
    from = to;
  } while (from < widths.size());
  return text;
}

std::string Table::block(const std::vector<std::size_t>& widths, std::size_t from, std::size_t to,
                         std::size_t indent) const {
  std::string text;
  for (const auto& row : rows_) {
    // A row that ended in an earlier block is not repeated, unless it is a heading.
    if (row.size() > 1 && row.size() <= from) continue;
    std::string line(indent, ' ');
    std::size_t start = indent;
    for (std::size_t i = 0; i < std::min(row.size(), to); i = std::max(i + 1, from)) {
      const std::string room(widths[i] - layout::display_width(row[i].text), ' ');
      const std::string cell =
          tinted(wraps(i) ? layout::break_lines(row[i].text, start, start, layout::page_width())
                          : row[i].text,
                 row[i].tone);
      line += (rows_[0][i].align == Align::left ? cell + room : room + cell) + "  ";
      start += widths[i] + 2;
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
  }
  return text;
}

}  // namespace faultline::terminal
