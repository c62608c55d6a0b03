#include "sim/core/exports/unit_row.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/core/csv_values.hpp"
#include "sim/core/unit_spellings.hpp"

namespace faultline {
namespace {

/// "ms" of "[ms]", "(ms)" and "in ms"; "/s" of "1/s" and "Count/s".
std::string bare_unit(std::string text) {
  if (text.size() >= 2 && is_one_of(std::string{text.front(), text.back()}, {"[]", "()"})) {
    text = text.substr(1, text.size() - 2);
  }
  if (text.starts_with("in ")) text.erase(0, 3);
  const std::size_t slash = text.find('/');
  if (slash != std::string::npos &&
      is_one_of(in_lower_case(text.substr(0, slash)), {"1", "count"})) {
    text.erase(0, slash);
  }
  return text;
}

std::string unit_in_standard_form(const std::string& bare, Unit unit) {
  if (bare.empty() || starts_like_number(bare)) return "";
  if (const auto one = in_standard_unit("1 " + bare, unit)) return one->substr(1);
  const Heading heading = split_heading(fmt::format("x ({})", bare), unit);
  return heading.name == "x" ? heading.unit : "";
}

/// Whether the cell leaves the numbers under it as they are.
bool names_no_scale(const std::string& bare) {
  return is_missing_value(bare) ||
         is_one_of(in_lower_case(bare),
                   {"count", "requests", "req", "number", "none", "#", "utc", "unix", "epoch"});
}

bool is_number_or_date(std::string_view text) {
  return starts_like_number(text) || parse_calendar_time(text);
}

bool names_any_unit(const std::string& bare) {
  for (const Unit unit :
       {Unit::duration, Unit::rate, Unit::size, Unit::bandwidth, Unit::fraction}) {
    if (!unit_in_standard_form(bare, unit).empty()) return true;
  }
  const bool date_format = in_lower_case(bare).contains("yy");
  return date_format || (names_no_scale(bare) && !is_missing_value(bare) && bare != "#");
}

}  // namespace

bool is_unit_row(const CsvRow& row, const CsvRow& below) {
  // A dash is the unit of a plain number. A lone dash is a missing value.
  const auto is_blank = [](const CsvCell& cell) { return is_one_of(cell.text, {"", "-", "[-]"}); };
  bool has_unit = row.cells.size() > 1 && std::ranges::all_of(row.cells, is_blank);
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const std::string bare = bare_unit(row.cells[i].text);
    // Beside "max", "min" is not minutes.
    if (is_number_or_date(bare) || in_lower_case(bare) == "max") return false;
    has_unit = has_unit || (is_number_or_date(cell_at(below, i).text) && names_any_unit(bare));
  }
  return has_unit;
}

std::string written_unit(const CsvTable& table, std::size_t column) {
  return bare_unit(table.unit(column).text);
}

std::string standard_unit(const CsvTable& table, std::size_t column, Unit unit) {
  return unit_in_standard_form(written_unit(table, column), unit);
}

std::string unit_of_column(const CsvTable& table, std::size_t column, Unit unit,
                           const std::string& known) {
  if (names_no_scale(written_unit(table, column))) return known;
  const CsvCell& cell = table.unit(column);
  std::string found = standard_unit(table, column, unit);
  if (found.empty()) {
    throw CsvError(cell, fmt::format(R"(the unit "{}" does not fit this column, which needs {} )"
                                     "(convert the column, or correct or empty this cell)",
                                     shown_text(cell.text), example_of(unit)));
  }
  if (!known.empty() && parse_quantity("1" + found, unit) != parse_quantity("1" + known, unit)) {
    throw CsvError(cell, fmt::format(R"(the row of units says "{}", but the heading or the )"
                                     R"(scenario says "{}" (correct one of them))",
                                     shown_text(cell.text), known));
  }
  return found;
}

}  // namespace faultline
