#include "tools/faultline/layout.hpp"

#include <algorithm>
#include <sstream>

#include <sys/ioctl.h>
#include <unistd.h>

namespace faultline::layout {
namespace {

constexpr std::size_t default_width = 100;
constexpr std::size_t min_text_width = 30;
constexpr std::size_t column_gap = 2;

std::size_t page_width() {
  winsize size{};
  const bool known = ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
  return known ? size.ws_col : default_width;
}

/// Counts UTF-8 characters, not bytes.
std::size_t display_width(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count_if(
      text, [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; }));
}

/// Breaks `text`, which starts at `column`, into lines that end by `width`.
std::string break_lines(const std::string& text, std::size_t column, std::size_t indent,
                        std::size_t width) {
  std::istringstream words(text);
  std::string lines;
  for (std::string word; words >> word; column += display_width(word)) {
    if (!lines.empty()) {
      const bool fits = column + 1 + display_width(word) <= width;
      lines += fits ? " " : "\n" + std::string(indent, ' ');
      column = fits ? column + 1 : indent;
    }
    lines += word;
  }
  return lines;
}

}  // namespace

std::string wrap(const std::string& prefix, const std::string& text, std::size_t indent) {
  const std::size_t width = std::min(page_width(), default_width);
  return prefix + break_lines(text, display_width(prefix), indent, width) + "\n";
}

std::string sentence(const std::string& text) { return wrap("", text, 2); }

std::string definition(const std::string& term, const std::string& text, std::size_t column) {
  const std::size_t used = 2 + display_width(term);
  if (used + column_gap > column) {
    return "  " + term + "\n" + wrap(std::string(column, ' '), text, column);
  }
  return wrap("  " + term + std::string(column - used, ' '), text, column);
}

std::string heading(const std::string& title) {
  return "\n" + terminal::tinted(title, terminal::Tone::strong) + "\n";
}

void Grid::add_column(std::string title, Align align) {
  aligns_.push_back(align);
  widths_.push_back(display_width(title));
  rows_.front().cells.push_back(std::move(title));
}

void Grid::add_row(std::vector<std::string> cells, terminal::Tone tone) {
  for (std::size_t i = 0; i < widths_.size(); ++i) {
    widths_[i] = std::max(widths_[i], display_width(cells.at(i)));
  }
  rows_.push_back({std::move(cells), tone});
}

bool Grid::wraps(std::size_t column) const {
  return column + 1 == aligns_.size() && aligns_[column] == Align::left;
}

std::string Grid::block(const std::vector<std::size_t>& columns, std::size_t indent) const {
  const std::size_t page = page_width();
  std::string text;
  for (const Row& row : rows_) {
    std::string line(indent, ' ');
    for (const std::size_t i : columns) {
      const std::string& cell = row.cells[i];
      const std::size_t start = display_width(line);
      const std::string padding(widths_[i] - display_width(cell), ' ');
      if (wraps(i)) {
        line += break_lines(cell, start, start, page);
      } else {
        line += aligns_[i] == Align::left ? cell + padding : padding + cell;
      }
      line.append(column_gap, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += terminal::tinted(line, row.tone) + "\n";
  }
  return text;
}

std::string Grid::text(std::size_t indent) const {
  if (widths_.empty()) return "";
  std::string blocks;
  std::vector<std::size_t> columns{0};
  std::size_t used = indent + widths_[0];
  for (std::size_t i = 1; i < widths_.size(); ++i) {
    const std::size_t needed =
        column_gap + (wraps(i) ? std::min(widths_[i], min_text_width) : widths_[i]);
    if (columns.size() > 1 && used + needed > page_width()) {
      blocks += block(columns, indent) + "\n";
      columns.resize(1);
      used = indent + widths_[0];
    }
    columns.push_back(i);
    used += needed;
  }
  return blocks + block(columns, indent);
}

}  // namespace faultline::layout
