#include "sim/core/total_rows.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/core/csv_values.hpp"
#include "sim/core/exports/binned.hpp"

namespace faultline {
namespace {

constexpr std::size_t max_total_rows = 8;

/// The digits of a number without its point: 1250 of "12.50ms".
double digits_as_integer(std::string_view number) {
  double digits = 0;
  for (const char c : number) {
    if (c >= '0' && c <= '9') {
      digits = 10 * digits + (c - '0');
    } else if (c != '.' && c != '+' && c != '-') {
      break;
    }
  }
  return digits;
}

std::uint64_t shape_of_row(const CsvRow& row) {
  std::uint64_t shape = 0;
  for (const CsvCell& cell : row.cells) {
    shape *= 3;
    if (!cell.text.empty()) shape += starts_like_number(cell.text) ? 1U : 2U;
  }
  return shape;
}

/// The lines of the last rows whose number in this column is a total of the numbers above.
std::vector<std::size_t> lines_of_totals(const CsvTable& table, std::size_t column) {
  const NumberStyle style(table, column);
  TotalRows totals;
  std::vector<std::size_t> lines;
  std::set<double> distinct;  // two at most
  table.preview([&](const CsvRow& row) {
    try {
      const std::string number = style.plain(cell_at(row, column));
      const auto value = finite_number(number);
      if (!value) return;
      totals.add(row, number, *value, false);
      lines.push_back(row.cells[0].line);
      if (distinct.size() < 2) distinct.insert(*value);
    } catch (const CsvError&) {
      // The reader of the rows reports it.
    }
  });
  // Every value of a constant column is its mean.
  if (distinct.size() < 2) return {};
  return {lines.end() - static_cast<std::ptrdiff_t>(totals.count()), lines.end()};
}

}  // namespace

bool labels_total(std::string_view cell) {
  return is_one_of(in_lower_case(cell.substr(0, cell.find(':'))),
                   {"total", "totals", "grand total", "sum", "average"});
}

void skip_total_rows(CsvTable& table, std::size_t column) {
  if (table.is_transcript()) return;
  const auto has_place = [&](const CsvRow& row) {
    const std::string& text = cell_at(row, column).text;
    return starts_like_number(text) || names_infinity(text) || is_spreadsheet_error(text) ||
           parse_calendar_time(text);
  };
  std::deque<CsvRow> last;
  bool is_first = true;
  table.preview([&](const CsvRow& row) {
    if (std::exchange(is_first, false)) return;
    if (has_place(row) && !labels_total(row.cells[0].text)) return last.clear();
    if (last.size() == max_total_rows) last.pop_front();
    last.push_back(row);
  });
  std::map<std::size_t, std::vector<std::size_t>> lines_by_column;
  const auto has_only_totals = [&](const CsvRow& row) {
    bool has_number = false;
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      if (!starts_like_number(row.cells[i].text)) continue;
      if (!lines_by_column.contains(i)) lines_by_column[i] = lines_of_totals(table, i);
      if (!std::ranges::contains(lines_by_column[i], row.cells[0].line)) return false;
      has_number = true;
    }
    return has_number;
  };
  std::vector<std::size_t> lines;
  for (; !last.empty(); last.pop_back()) {
    const CsvRow& row = last.back();
    // "sum" may also be the key of a request, which then has a time.
    const bool labelled = !has_place(row) && (labels_total(row.cells[0].text) ||
                                              labels_total(cell_at(row, column).text));
    if (!labelled && !has_only_totals(row)) break;
    lines.push_back(row.cells[0].line);
  }
  for (const std::size_t line : lines) table.skip_totals_in(line);
}

void TotalRows::add(const CsvRow& row, std::string_view number, double value, bool labelled) {
  const double digits = digits_as_integer(number);
  const double resolution = digits > 0 ? std::abs(value) / digits : 0;
  const auto alike = first_of_shape_.try_emplace(shape_of_row(row), all_.rows).first;
  if (last_.size() == max_total_rows) last_.pop_front();
  last_.push_back({all_, value, resolution, alike->second, labelled});
  ++all_.rows;
  all_.sum += value;
  all_.min = std::min(all_.min, value);
  all_.max = std::max(all_.max, value);
  if (resolution > 0) all_.resolution = std::min(all_.resolution, resolution);
}

std::size_t TotalRows::count() const {
  std::size_t end = last_.size();
  for (std::size_t begin = end; begin-- > 0;) {
    if (are_totals(begin, end)) end = begin;
  }
  return last_.size() - end;
}

/// A sample may equal the sum or the mean by chance, as in 1, 2, 3. So the row must also look
/// unlike the data, or the match must be too good for chance.
bool TotalRows::are_totals(std::size_t begin, std::size_t end) const {
  constexpr std::size_t few_rows = 5;
  constexpr std::size_t many_rows = 30;
  const Summary& data = last_[begin].above;
  if (data.rows == 0) return false;
  const auto rows = static_cast<double>(data.rows);
  // A spreadsheet adds up the values before it rounds them.
  const double rounding = std::min(std::sqrt(rows) * data.resolution, 0.01 * std::abs(data.sum));
  bool found = false;
  bool all_fit = true;
  for (std::size_t i = begin; i < end; ++i) {
    const Row& row = last_[i];
    const bool unlike = data.rows > 1 && row.first_alike >= data.rows;
    const double slack = unlike || data.rows >= many_rows ? rounding : 0;
    const bool is_sum =
        row.value > data.max && std::abs(row.value - data.sum) <= row.resolution / 2 + slack;
    const bool is_mean = std::abs(row.value - data.sum / rows) <= row.resolution / 2 + slack / rows;
    // Beside the sum of so many rows, any other value is a median, a count or the like.
    if (is_sum && data.rows >= many_rows) return true;
    const bool precise = row.resolution > 0 && 1000 * row.resolution < data.max - data.min;
    found = found || row.labelled || (unlike && (is_sum || is_mean)) ||
            (data.rows >= few_rows && (is_sum || (is_mean && precise)));
    all_fit = all_fit && (row.labelled || unlike || is_sum || is_mean);
  }
  return found && all_fit;
}

}  // namespace faultline
