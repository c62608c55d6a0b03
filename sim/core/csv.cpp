#include "sim/core/csv.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/encoding.hpp"
#include "sim/core/exports/transcript.hpp"
#include "sim/core/exports/unit_row.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/core/text.hpp"
#include "sim/core/to_size.hpp"
#include "sim/core/try_to.hpp"

namespace faultline {
namespace {

constexpr std::size_t rows_searched = 100;  // for the header and the separator
constexpr std::array csv_separators{',', ';', '\t', '|'};

bool ends_line(char c) { return c == '\n' || c == '\r'; }

std::string_view without_padding(std::string_view text) {
  constexpr std::string_view no_break_space = "\xC2\xA0";
  for (;;) {
    if (text.starts_with(' ') || text.starts_with('\t')) {
      text.remove_prefix(1);
    } else if (text.ends_with(' ') || text.ends_with('\t')) {
      text.remove_suffix(1);
    } else if (text.starts_with(no_break_space)) {
      text.remove_prefix(2);
    } else if (text.ends_with(no_break_space)) {
      text.remove_suffix(2);
    } else {
      return text;
    }
  }
}

void refuse_binary(std::string_view bytes) {
  if (bytes.starts_with("\x1F\x8B") || bytes.starts_with("\x28\xB5\x2F\xFD")) {
    throw CsvError({}, "the file is compressed (unpack it first)");
  }
  if (bytes.starts_with("PK\x03\x04") || bytes.starts_with("\xD0\xCF\x11\xE0")) {
    throw CsvError({}, "the file is a workbook or a ZIP archive (save the table as CSV)");
  }
}

bool is_empty_row(const CsvRow& row) {
  return std::ranges::all_of(row.cells, [](const CsvCell& cell) { return cell.text.empty(); });
}

/// False if the row is malformed.
bool try_next(CsvScanner& scanner, CsvRow& row) {
  return try_to<CsvError>([&] { return scanner.next(row); }).value_or(false);
}

/// The cells of the next line alone, so that a quote in a comment takes no further lines with it.
bool peek_cells(const CsvScanner& scanner, CsvRow& row) {
  CsvScanner line(scanner.peek_line(), scanner.separator());
  return try_next(line, row);
}

/// Whether the row is data under this header, with a note beside it that mentions a heading, or
/// with a label and a value where the header has them too: "p99,25ms,slow" under "p50,10ms".
bool has_heading_in_note(const CsvRow& row, const std::vector<CsvCell>& header,
                         const CsvTable::HeadingTest& is_heading) {
  bool is_data = false;
  bool has_note = false;
  for (std::size_t i = 0; i < header.size(); ++i) {
    const std::string& text = cell_at(row, i).text;
    if (i + 1 < header.size() && is_heading(header[i].text) && is_heading(text) &&
        starts_like_number(header[i + 1].text) && starts_like_number(cell_at(row, i + 1).text))
      return true;
    is_data = is_data || (is_heading(header[i].text) && starts_like_number(text));
    has_note = has_note || (header[i].text.empty() && is_heading(text));
  }
  return is_data && has_note;
}

}  // namespace

std::string_view CsvScanner::peek_line() const {
  const std::string_view rest = text_.substr(at_);
  std::string_view line(rest.begin(), std::ranges::find_if(rest, ends_line));
  while (line.starts_with(' ') || (line.starts_with('\t') && separator_ != '\t')) {
    line.remove_prefix(1);
  }
  return line;
}

void CsvScanner::skip_line() {
  while (!at_end() && !ends_line(text_[at_])) ++at_;
  if (!at_end()) at_ += text_.substr(at_).starts_with("\r\n") ? 2U : 1U;
  ++line_;
  line_begin_ = at_;
}

void CsvScanner::skip_blanks() {
  while (!at_end_of_cell() && (text_[at_] == ' ' || text_[at_] == '\t')) ++at_;
}

bool CsvScanner::at_end_of_cell() const {
  return at_end() || text_[at_] == separator_ || ends_line(text_[at_]);
}

void CsvScanner::read_quoted(CsvCell& cell) {
  std::string text;
  for (++at_;;) {
    if (at_end()) throw CsvError(cell, "this quote is never closed (add the closing \")");
    const std::size_t from = at_;
    if (ends_line(text_[at_])) {
      skip_line();
      text += '\n';
    } else if (text_[at_++] != '"') {
      text += text_[from];
    } else if (!at_end() && text_[at_] == '"') {
      text += text_[at_++];
    } else {
      break;
    }
  }
  cell.text = without_padding(text);
  skip_blanks();
  if (at_end_of_cell()) return;
  skip_line();
  throw CsvError(cell, "text follows the closing quote (write a quote inside quotes as \"\")");
}

void CsvScanner::read_cell(CsvCell& cell) {
  skip_blanks();
  cell.line = line_;
  cell.column = at_ - line_begin_ + 1;
  if (!at_end() && text_[at_] == '"') return read_quoted(cell);
  const std::size_t from = at_;
  while (!at_end_of_cell()) ++at_;
  cell.text = without_padding(text_.substr(from, at_ - from));
}

bool CsvScanner::next(CsvRow& row) {
  if (at_end()) return false;
  const std::size_t from = at_;
  std::size_t count = 0;
  for (;; ++at_) {
    if (count == max_csv_columns) {
      skip_line();
      throw CsvError(row.cells[0], fmt::format("too many columns (at most {})", max_csv_columns));
    }
    if (count == row.cells.size()) row.cells.emplace_back();
    read_cell(row.cells[count++]);
    if (at_end() || ends_line(text_[at_])) break;
  }
  row.cells.resize(count);
  row.raw = text_.substr(from, at_ - from);
  skip_line();
  return true;
}

const CsvCell& cell_at(const CsvRow& row, std::size_t column) {
  static const CsvCell absent;
  return column < row.cells.size() ? row.cells[column] : absent;
}

std::string labels_of(const CsvRow& row, std::initializer_list<std::size_t> except) {
  std::string labels;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    if (!std::ranges::contains(except, i)) labels.append(row.cells[i].text).push_back('\n');
  }
  return labels;
}

CsvTable::CsvTable(std::string bytes, const HeadingTest& is_heading) : text_(std::move(bytes)) {
  refuse_binary(text_);
  if (const auto problem = decode_text(text_)) throw CsvError({}, *problem);
  if (adopt(transcribe_json(text_)) || adopt(transcribe_prometheus_text(text_)) ||
      adopt(transcribe_hdr_histogram(text_)) || find_header(is_heading) ||
      adopt(transcribe_access_log(text_))) {
    return;
  }
  guess_separator();
}

bool CsvTable::adopt(std::optional<Transcript> transcript) {
  if (!transcript) return false;
  text_ = std::move(transcript->csv);
  source_lines_ = std::move(transcript->lines);
  transcript_note_ = std::move(transcript->note);
  scanner_ = CsvScanner(text_);
  CsvRow row;
  scanner_.next(row);
  header_ = std::move(row.cells);
  locate_in_source(header_);
  return true;
}

void CsvTable::locate_in_source(std::vector<CsvCell>& cells) const {
  if (!is_transcript()) return;
  for (CsvCell& cell : cells) {
    cell.line = source_lines_[cell.line - 1];
    cell.column = 1;
  }
}

bool CsvTable::find_header(const HeadingTest& is_heading) {
  if (!header_.empty() || !is_heading) return !header_.empty();
  return find_header(is_heading, false) || find_header(is_heading, true);
}

void CsvTable::keep_only(const std::string& heading, const std::string& value) {
  const auto found = column(heading);
  if (!found) {
    throw CsvError({}, fmt::format("there is no label or column \"{}\" (the file has {})",
                                   shown_text(heading), shown_header()));
  }
  constexpr std::size_t max_suggested = 20;
  bool exists = false;
  std::set<std::string> values;
  preview([&](const CsvRow& row) {
    const std::string& text = cell_at(row, *found).text;
    exists = exists || text == value;
    if (values.size() < max_suggested && !text.empty()) values.insert(shown_text(text));
  });
  if (!exists) {
    const std::vector<std::string> known(values.begin(), values.end());
    throw CsvError({}, fmt::format("no row has {}={} ({})", shown_text(heading), shown_text(value),
                                   suggestion(shown_text(value), known)));
  }
  filters_.emplace_back(*found, value);
}

/// Picks the first candidate row with the most names, under any separator. A title such as
/// "Time,10:00" has fewer. libCacheSim and NumPy write their header `in_comment`.
bool CsvTable::find_header(const HeadingTest& is_heading, bool in_comment) {
  const auto is_name = [](const CsvCell& cell) {
    return !cell.text.empty() && !starts_like_number(cell.text);
  };
  std::ptrdiff_t most_names = -1;
  CsvRow row;
  for (const char separator : csv_separators) {
    CsvScanner scanner(text_, separator);
    Skipped above;
    while (above.titles < rows_searched && !scanner.at_end()) {
      const std::size_t line = scanner.line();
      const bool comment = scanner.peek_line().starts_with('#');
      const bool sound = comment ? peek_cells(scanner, row) : try_next(scanner, row);
      if (comment) scanner.skip_line();
      if (sound && comment && in_comment) {
        for (CsvCell& cell : row.cells) cell.line = line;
        std::string& first = row.cells[0].text;
        if (!is_heading(first)) first = std::string(without_padding(first.substr(1)));
      }
      const bool fits = sound && comment == in_comment &&
                        std::ranges::any_of(row.cells, is_heading, &CsvCell::text) &&
                        !has_heading_in_note(row, header_, is_heading);
      if (fits && std::ranges::count_if(row.cells, is_name) > most_names) {
        most_names = std::ranges::count_if(row.cells, is_name);
        header_ = row.cells;
        scanner_ = scanner;
        skipped_ = above;
      }
      ++(comment ? above.comments : sound && is_empty_row(row) ? above.empty : above.titles);
    }
  }
  // In a table of one column, a comma belongs to a number.
  if (header_.size() == 1) {
    const std::size_t line = scanner_.line();
    scanner_ = CsvScanner(text_, '\t');
    while (scanner_.line() < line) scanner_.skip_line();
  }
  find_margins();
  find_units();
  return !header_.empty();
}

void CsvTable::find_units() {
  units_ = {};
  CsvScanner scanner = scanner_;
  Skipped skipped;
  CsvRow first;
  CsvRow second;
  const auto read_two = [&] {
    return next(scanner, first, skipped) && next(scanner, second, skipped);
  };
  // The reader of the rows reports a malformed row.
  if (header_.empty() || !try_to<CsvError>(read_two).value_or(false)) return;
  if (is_unit_row(first, second)) units_ = std::move(first);
}

bool CsvTable::repeats_units(const CsvRow& row) const {
  return !units_.cells.empty() &&
         std::ranges::equal(row.cells, units_.cells, {}, &CsvCell::text, &CsvCell::text);
}

/// Columns without headings beside a table hold notes. On the left, an empty column must set them
/// apart, because pandas and R write the labels of rows there.
void CsvTable::find_margins() {
  sheet_width_ = header_.size();
  while (header_.size() > 1 && header_.back().text.empty()) header_.pop_back();
  std::size_t unnamed = 0;
  while (unnamed < header_.size() && header_[unnamed].text.empty()) ++unnamed;
  if (unnamed < 2) return;
  bool has_gap = true;
  preview([&](const CsvRow& row) { has_gap = has_gap && cell_at(row, unnamed - 1).text.empty(); });
  if (!has_gap) return;
  left_margin_ = unnamed;
  header_.erase(header_.begin(), header_.begin() + static_cast<std::ptrdiff_t>(unnamed));
}

void CsvTable::keep_left_margin() {
  CsvCell blank = header_.front();
  blank.text.clear();
  header_.insert(header_.begin(), left_margin_, blank);
  left_margin_ = 0;
  find_units();
}

void CsvTable::drop_side_notes(std::vector<CsvCell>& cells, Skipped& skipped) const {
  // A stray separator may have pushed a value of a row that is too long into the margin.
  const std::size_t end =
      cells.size() > sheet_width_ ? cells.size() : left_margin_ + header_.size();
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if ((i >= left_margin_ && i < end) || cells[i].text.empty()) continue;
    skipped.note_columns.insert(i);
    cells[i].text.clear();
  }
  cells.erase(cells.begin(),
              cells.begin() + static_cast<std::ptrdiff_t>(std::min(left_margin_, cells.size())));
}

/// A comma, unless another separator cuts each of the first rows into several cells.
void CsvTable::guess_separator() {
  scanner_ = CsvScanner(text_);
  for (const char separator : {'\t', ';', '|'}) {
    CsvScanner scanner(text_, separator);
    CsvRow row;
    bool cuts = true;
    for (std::size_t i = 0; cuts && i < rows_searched && !scanner.at_end(); ++i) {
      if (scanner.peek_line().starts_with('#')) {
        scanner.skip_line();
      } else {
        cuts = try_next(scanner, row) && (row.cells.size() > 1 || is_empty_row(row));
      }
    }
    if (!cuts) continue;
    scanner_ = CsvScanner(text_, separator);
    return;
  }
}

std::optional<std::size_t> CsvTable::column(std::string_view heading) const {
  const bool exact = std::ranges::contains(header_, heading, &CsvCell::text);
  const std::string folded = in_lower_case(heading);
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < header_.size(); ++i) {
    if (exact ? header_[i].text != heading : in_lower_case(header_[i].text) != folded) continue;
    if (found) {
      throw CsvError(header_[i],
                     fmt::format("column \"{}\" appears twice (rename one)", shown_text(heading)));
    }
    found = i;
  }
  return found;
}

std::string CsvTable::shown_header() const {
  CsvRow row{header_, {}};
  if (header_.empty()) {
    CsvScanner scanner = scanner_;
    Skipped skipped;
    try {
      if (!next(scanner, row, skipped)) return "";
    } catch (const CsvError& error) {
      return fmt::format("a malformed line {}: {}", error.line, error.what());
    }
  }
  const auto names = collect(row.cells, [](const CsvCell& cell) { return shown_text(cell.text); });
  return fmt::format("{}", fmt::join(names, ", "));
}

bool CsvTable::may_have_commas() const { return text_.contains(separator() == ',' ? '"' : ','); }

bool CsvTable::is_comment(const CsvScanner& scanner) const {
  if (!scanner.peek_line().starts_with('#')) return false;
  CsvRow row;
  if (!peek_cells(scanner, row)) return true;
  const std::string& first = row.cells[0].text;
  const bool whole = row.cells.size() >= header_.size();
  if (first.find_first_not_of('#') == std::string::npos && row.cells.size() == 1) return true;
  if (is_spreadsheet_error(first)) return false;
  return !whole || !is_value_ || first.starts_with("# ") || !is_value_(first);
}

bool CsvTable::next(CsvScanner& scanner, CsvRow& row, Skipped& skipped) const {
  while (!scanner.at_end()) {
    if (is_comment(scanner)) {
      scanner.skip_line();
      ++skipped.comments;
      continue;
    }
    const std::size_t line = scanner.line();
    scanner.next(row);
    std::vector<CsvCell>& cells = row.cells;
    drop_side_notes(cells, skipped);
    if (is_empty_row(row)) {
      ++skipped.empty;
      continue;
    }
    if (scanner.line() > line + 1) ++skipped.multiline;
    if (lines_of_totals_.contains(cells[0].line)) {
      ++skipped.totals;
      continue;
    }
    if (header_.empty()) return true;
    locate_in_source(cells);
    while (cells.size() > header_.size() && cells.back().text.empty()) cells.pop_back();
    if (repeats_units(row)) {
      if (line != units_.cells[0].line) ++skipped.headers;
      continue;
    }
    if (std::ranges::any_of(filters_, [&](const auto& filter) {
          return cell_at(row, filter.first).text != filter.second;
        })) {
      ++skipped.filtered;
      continue;
    }
    if (cells.size() > header_.size()) {
      throw CsvError(cells[0], fmt::format("{} values, but the header names {} (put a value that "
                                           "has the separator in it in quotes)",
                                           cells.size(), with_count(header_.size(), "column")));
    }
    if (!std::ranges::equal(cells, header_, {}, &CsvCell::text, &CsvCell::text)) return true;
    ++skipped.headers;
  }
  return false;
}

void CsvTable::preview(const std::function<void(const CsvRow&)>& visit) const {
  constexpr std::size_t max_errors = 1000;  // No reader goes on after more errors.
  CsvScanner scanner = scanner_;
  Skipped skipped;
  CsvRow row;
  for (std::size_t errors = 0; errors < max_errors;) {
    try {
      if (!next(scanner, row, skipped)) return;
    } catch (const CsvError&) {
      ++errors;
      continue;
    }
    visit(row);
  }
}

std::vector<std::string> CsvTable::notes() const {
  std::vector<std::string> notes;
  if (is_transcript()) notes.push_back(transcript_note_);
  if (!units_.cells.empty()) {
    std::vector<std::string> units;
    for (const CsvCell& cell : units_.cells) {
      if (!cell.text.empty()) units.push_back(shown_text(cell.text));
    }
    notes.push_back(
        fmt::format("read line {} as units ({})", units_.cells[0].line, fmt::join(units, ", ")));
  }
  std::vector<std::string> skipped;
  if (skipped_.titles > 0) skipped.push_back(with_count(skipped_.titles, "title row"));
  if (skipped_.comments > 0) skipped.push_back(with_count(skipped_.comments, "comment"));
  if (skipped_.empty > 0) skipped.push_back(with_count(skipped_.empty, "empty row"));
  if (skipped_.headers > 0) skipped.push_back(with_count(skipped_.headers, "repeated header"));
  if (skipped_.filtered > 0) {
    skipped.push_back(with_count(skipped_.filtered, "row") + " of other series");
  }
  if (skipped_.totals > 0) skipped.push_back(with_count(skipped_.totals, "row") + " of totals");
  if (!skipped_.note_columns.empty()) {
    skipped.push_back(with_count(skipped_.note_columns.size(), "column") + " without a heading");
  }
  if (!skipped.empty()) notes.push_back(fmt::format("skipped {}", fmt::join(skipped, ", ")));
  if (skipped_.multiline > 0) {
    notes.push_back(with_count(skipped_.multiline, "row") + " with line breaks inside quotes");
  }
  return notes;
}

std::string read_csv_file(const std::string& path) {
  check_sandbox(path);
  std::error_code error;
  std::ifstream in(path, std::ios::binary);
  if (!in || std::filesystem::is_directory(path, error)) {
    throw BadValue(fmt::format("cannot open {} (paths are relative to the scenario)", path));
  }
  // A file is read more than once: for its values, its notes and its digest.
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) throw BadValue(fmt::format("{} is not a regular file (save it as one)", path));
  if (size > max_csv_bytes) {
    throw BadValue(fmt::format("{} is larger than {} MiB (keep only the rows that the run needs)",
                               path, max_csv_bytes >> 20U));
  }
  std::string bytes(to_size(size), '\0');
  if (!in.read(bytes.data(), static_cast<std::streamsize>(size))) {
    throw BadValue(fmt::format("{} cannot be read completely", path));
  }
  return bytes;
}

bool is_spreadsheet_error(std::string_view cell) {
  if (!cell.starts_with('#') || cell.size() < 3) return false;
  if (cell.find_first_not_of('#') == std::string_view::npos) return true;
  const auto is_prose = [](char c) { return c == ' ' || (c >= 'a' && c <= 'z'); };
  if (std::ranges::any_of(cell, is_prose)) return false;
  return cell.ends_with('!') || cell.ends_with('?') || cell.starts_with("#N/") || cell == "#NV" ||
         cell == "#NA" || cell == "#GETTING_DATA";
}

bool starts_like_number(std::string_view cell) {
  const std::size_t digit = cell.find_first_not_of("+-.,");
  return digit <= 2 && cell[digit] >= '0' && cell[digit] <= '9';
}

}  // namespace faultline
