// What the command line shows: tables and colours. Colours only where a person looks: on a
// terminal, and never if NO_COLOR is set.
#pragma once

#include <cstdio>
#include <string>
#include <vector>

namespace faultline::terminal {

enum class Tone { plain, strong, good, bad, dim };

/// `text` in colour if standard output shows colours.
std::string tinted(const std::string& text, Tone tone);

/// `parts` one after the other, none of them divided, in lines that fit on a page: the first begins
/// with `lead`, those after it are indented.
std::string filled(const std::vector<std::string>& parts, const std::string& separator,
                   const std::string& lead = "  ");
/// The same with the words of a text.
std::string paragraph(const std::string& text, const std::string& lead = "  ");

/// A table that fits the terminal. If it is too wide, a last column that is aligned to the left is
/// wrapped; otherwise the table continues in further blocks that repeat the first column.
class Table {
 public:
  enum class Align { left, right };

  Table() = default;
  /// The first column to the left, the others to the right.
  explicit Table(const std::vector<std::string>& headings);
  /// Aligns all columns to the left, except those whose headings are among `numbers`.
  static Table of_words(const std::vector<std::string>& headings,
                        const std::vector<std::string>& numbers = {});
  void add_column(std::string title, Align align = Align::right);
  void add(std::vector<std::string> cells, Tone tone = Tone::plain);
  /// One cell of the last row in its own tone.
  void tint(std::size_t column, Tone tone);
  std::string text(std::size_t indent = 0) const;

 private:
  struct Cell {
    std::string text;
    Tone tone;
    Align align = Align::right;  ///< of the column, in its heading
  };
  bool wraps(std::size_t column) const;
  std::string block(const std::vector<std::size_t>& widths, std::size_t from, std::size_t to,
                    std::size_t indent) const;

  std::vector<std::vector<Cell>> rows_{1};  ///< the first has the headings
};

}  // namespace faultline::terminal
