// The reader of CSV: rows and cells (RFC 4180), and tables as people and their tools save them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/plain_text.hpp"

namespace faultline {

inline constexpr std::size_t max_csv_bytes = 512U << 20U;
inline constexpr std::size_t max_csv_columns = 10'000;

/// Its text has no quotes and no blanks around it. Lines and columns (bytes) count from 1.
struct CsvCell {
  std::string text;
  std::size_t line = 1;
  std::size_t column = 1;
};

/// An error at a position in a CSV file.
class CsvError : public std::runtime_error {
 public:
  CsvError(const CsvCell& at, const std::string& message)
      : std::runtime_error(message), line(at.line), column(at.column) {}

  std::size_t line;
  std::size_t column;
};

struct CsvRow {
  std::vector<CsvCell> cells;  ///< at least one
  std::string_view raw;        ///< as written, without the line end
};

/// Cuts a text into rows. Lines end with LF, CRLF or CR.
class CsvScanner {
 public:
  explicit CsvScanner(std::string_view text, char separator = ',')
      : text_(text), separator_(separator) {}

  /// False at the end. Throws CsvError for a malformed row, and can then go on after it.
  bool next(CsvRow& row);
  /// The line with which the next row begins, without leading blanks.
  std::string_view peek_line() const;
  void skip_line();
  bool at_end() const { return at_ == text_.size(); }
  std::size_t line() const { return line_; }
  char separator() const { return separator_; }

 private:
  void read_cell(CsvCell& cell);
  void read_quoted(CsvCell& cell);
  void skip_blanks();
  bool at_end_of_cell() const;

  std::string_view text_;
  char separator_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t line_begin_ = 0;
};

/// An empty cell if the row is too short.
const CsvCell& cell_at(const CsvRow& row, std::size_t column);
/// Joins all cells except these. The result identifies a series.
std::string labels_of(const CsvRow& row, std::initializer_list<std::size_t> except);

struct Transcript;

/// A file's table. Finds the encoding, the separator and the header, and counts what it skips. The
/// formats of exports/transcript.hpp are tables too.
class CsvTable {
 public:
  using HeadingTest = std::function<bool(std::string_view heading)>;

  /// The header is a row among the first hundred with a cell that passes `is_heading`. Without a
  /// test, or without such a row, all rows are data. Throws CsvError if the bytes are not text.
  explicit CsvTable(std::string bytes, const HeadingTest& is_heading = {});
  CsvTable(const CsvTable&) = delete;
  CsvTable& operator=(const CsvTable&) = delete;

  /// Looks again, if no header has been found and no row read. Returns whether there is one now.
  bool find_header(const HeadingTest& is_heading);
  /// Whether the file is not CSV.
  bool is_transcript() const { return !source_lines_.empty(); }
  /// Empty if there is none.
  const std::vector<CsvCell>& header() const { return header_; }
  /// What a row of units under the header says of a column. Its text is empty if there is none.
  const CsvCell& unit(std::size_t column) const { return cell_at(units_, column); }
  /// The number of columns of notes before the table, which the header and the rows leave out.
  std::size_t left_margin() const { return left_margin_; }
  /// Makes those columns part of the table. No row may have been read.
  void keep_left_margin();
  /// The column with this heading, in any letter case unless one has exactly this spelling. Throws
  /// CsvError if there are several.
  std::optional<std::size_t> column(std::string_view heading) const;
  /// The headings, or else the first row, for a message.
  std::string shown_header() const;
  char separator() const { return scanner_.separator(); }
  /// Whether any cell may have a comma in it.
  bool may_have_commas() const;

  /// A line that begins with # is a comment, unless its first cell is an error of a spreadsheet
  /// (#N/A), or it has all columns and that cell passes this test.
  void keep_hash_rows(HeadingTest is_value) { is_value_ = std::move(is_value); }
  /// Leaves out the rows with another value in this column. Throws CsvError if no row has it.
  void keep_only(const std::string& heading, const std::string& value);
  /// Leaves out the row that begins in this line, and counts it as a row of totals.
  void skip_totals_in(std::size_t line) { lines_of_totals_.insert(line); }
  bool is_filtered() const { return !filters_.empty(); }
  /// The next row of data; false at the end. It may have fewer cells than the header, but not more.
  /// Throws CsvError for a malformed row, and can then go on after it.
  bool next(CsvRow& row) { return next(scanner_, row, skipped_); }
  /// Visits each well-formed row that next() has not returned yet.
  void preview(const std::function<void(const CsvRow&)>& visit) const;

  /// What was skipped or assumed so far: "skipped 2 title rows".
  std::vector<std::string> notes() const;

 private:
  struct Skipped {
    std::size_t titles = 0;
    std::size_t comments = 0;
    std::size_t empty = 0;
    std::size_t headers = 0;
    std::size_t multiline = 0;
    std::size_t filtered = 0;
    std::size_t totals = 0;
    std::set<std::size_t> note_columns;
  };
  bool adopt(std::optional<Transcript> transcript);
  void locate_in_source(std::vector<CsvCell>& cells) const;
  bool find_header(const HeadingTest& is_heading, bool in_comment);
  void find_margins();
  void find_units();
  bool repeats_units(const CsvRow& row) const;
  void drop_side_notes(std::vector<CsvCell>& cells, Skipped& skipped) const;
  void guess_separator();
  bool is_comment(const CsvScanner& scanner) const;
  bool next(CsvScanner& scanner, CsvRow& row, Skipped& skipped) const;

  std::string text_;
  CsvScanner scanner_{""};
  std::vector<CsvCell> header_;
  CsvRow units_;  ///< has no cells if there is no such row
  std::set<std::size_t> lines_of_totals_;
  std::size_t left_margin_ = 0;
  std::size_t sheet_width_ = 0;  ///< the number of cells in the header's line, empty ones included
  HeadingTest is_value_;
  Skipped skipped_;
  std::vector<std::pair<std::size_t, std::string>> filters_;
  std::vector<std::uint32_t> source_lines_;
  std::string transcript_note_;
};

/// The bytes of a file that a scenario names. Throws BadValue.
std::string read_csv_file(const std::string& path);

/// Recognises #N/A, #DIV/0!, #### and similar errors, in any language.
bool is_spreadsheet_error(std::string_view cell);
/// Whether it begins as a number or a date does.
bool starts_like_number(std::string_view cell);

}  // namespace faultline
