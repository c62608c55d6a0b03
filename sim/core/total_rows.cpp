#include "sim/core/total_rows.hpp"

#include <algorithm>
#include <cmath>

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

}  // namespace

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
    // Whatever stands beside the sum of so many is a median, a count or the like.
    if (is_sum && data.rows >= many_rows) return true;
    const bool precise = row.resolution > 0 && 1000 * row.resolution < data.max - data.min;
    found = found || row.labelled || (unlike && (is_sum || is_mean)) ||
            (data.rows >= few_rows && (is_sum || (is_mean && precise)));
    all_fit = all_fit && (row.labelled || unlike || is_sum || is_mean);
  }
  return found && all_fit;
}

}  // namespace faultline
