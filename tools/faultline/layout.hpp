// Wraps text and tables to the width of the terminal.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tools/faultline/terminal.hpp"

namespace faultline::layout {

/// Wraps `text` at spaces, to 100 columns or a narrower terminal. The first line starts with
/// `prefix`, the others with `indent` spaces.
std::string wrap(const std::string& prefix, const std::string& text, std::size_t indent);
/// A line of prose whose continuation lines are indented by two spaces.
std::string sentence(const std::string& text);
/// An item of a list: the indented `term`, then `text` from `column` on.
std::string definition(const std::string& term, const std::string& text, std::size_t column);
/// A blank line and a bold title.
std::string heading(const std::string& title);

/// A table that fits the terminal, or 100 columns in a pipe. If it is too wide, a last column of
/// text is wrapped; otherwise the table continues in further blocks that repeat the first column.
class Grid {
 public:
  enum class Align { left, right };

  void add_column(std::string title, Align align = Align::right);
  /// One cell for each column.
  void add_row(std::vector<std::string> cells, terminal::Tone tone = terminal::Tone::plain);
  std::string text(std::size_t indent = 0) const;

 private:
  struct Row {
    std::vector<std::string> cells;
    terminal::Tone tone;
  };
  std::string block(const std::vector<std::size_t>& columns, std::size_t indent) const;
  bool wraps(std::size_t column) const;

  std::vector<Align> aligns_;
  std::vector<std::size_t> widths_;
  std::vector<Row> rows_{{{}, terminal::Tone::strong}};  ///< the first holds the titles
};

}  // namespace faultline::layout
