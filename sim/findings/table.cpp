#include "sim/findings/table.hpp"

#include <algorithm>
#include <cmath>

namespace faultline::findings {
namespace {

/// Digits behind the point that are worth writing: one digit of the half width, two if it begins
/// with 1 or 2.
int decimals_for(double half, double value) {
  if (half == 0 && std::abs(value) == 100) return 0;
  if (half == 0) half = std::abs(value) / 100;  // nothing is uncertain: three digits
  if (half == 0) return 0;
  const double magnitude = std::floor(std::log10(half));
  const double digits = half / std::pow(10, magnitude) < 3 ? 1 - magnitude : -magnitude;
  return static_cast<int>(std::clamp(digits, 0.0, 6.0));
}

/// How a kind of number is written: `scale` of `unit` make one of the base unit.
struct FigureStyle {
  double scale = 1;
  const char* unit = "";  ///< It begins with its space.
};

/// The style for values of this unit that are about as large as `value`.
FigureStyle style_for(const std::string& unit, double value) {
  if (unit == "duration") return value >= 1 ? FigureStyle{1, " s"} : FigureStyle{1e3, " ms"};
  if (unit == "fraction") return {1e2, " %"};
  if (unit == "size") return value >= 1e6 ? FigureStyle{1e-6, " MB"} : FigureStyle{1, " B"};
  if (unit == "bandwidth") return {1e-6, " MB/s"};
  return {1, unit == "rate" ? "/s" : ""};
}

/// An estimate with half its interval, and as many digits as that leaves certain. It has "± ?" if
/// the interval is unbounded.
std::string estimate_text(const Measured& estimate, const FigureStyle& style, bool signs) {
  const double value = estimate.value * style.scale;
  const auto written = [&](double half) {
    const int decimals = decimals_for(half, value);
    return signs ? fmt::format("{:+.{}f}{}", value, decimals, style.unit)
                 : fmt::format("{:.{}f}{}", value, decimals, style.unit);
  };
  const double half =
      std::max(estimate.high - estimate.value, estimate.value - estimate.low) * style.scale;
  if (std::isinf(half)) return written(0) + " ± ?";
  if (half == 0) return written(0) + " ± 0";
  return fmt::format("{} ± {:.{}f}", written(half), half, decimals_for(half, value));
}

/// Writes a unit that both ends share only once.
std::string range_text(std::string low, const std::string& high) {
  const auto unit_of = [](const std::string& text) {
    return text.substr(text.find_last_of("0123456789") + 1);
  };
  if (low == high) return low;
  if (unit_of(low) == unit_of(high)) low.resize(low.size() - unit_of(low).size());
  return low + " to " + high;
}

}  // namespace

bool has_content(const std::vector<Cell>& cells, bool above_zero) {
  return std::ranges::any_of(cells, [&](const Cell& each) {
    return !each.text.empty() && !(above_zero && each.value == 0);
  });
}

void Table::add_column(const std::string& heading, const std::vector<Cell>& cells, bool optional) {
  if (!has_content(cells, optional)) return;
  columns.push_back(heading);
  for (std::size_t i = 0; i < cells.size(); ++i) rows[i].cells.push_back(cells[i]);
}

void Table::put(const std::string& heading, Cell cell, std::optional<std::size_t> row) {
  const auto at = static_cast<std::size_t>(std::ranges::find(columns, heading) - columns.begin());
  if (at == columns.size()) {
    columns.push_back(heading);
    for (Row& each : rows) each.cells.resize(each.cells.empty() ? 0 : columns.size());
  }
  std::vector<Cell>& cells = rows.at(row.value_or(rows.size() - 1)).cells;
  cells.resize(columns.size());
  cells[at] = std::move(cell);
}

Cell range_cell(const Measured& number, const std::string& unit, Format format) {
  if (!number.known()) return {};
  if (!format) format = [&](double value) { return wording::quantity(value, unit); };
  if (number.min == number.max) return {format(number), number, unit};
  // Near 100 %, the size of a share is its distance from 100 %.
  const double size = unit == "fraction" ? std::min<double>(number, 1 - number) : number.value;
  const bool is_wide = number.max - number.min > 0.1 * size;
  return {is_wide ? range_text(format(number.min), format(number.max)) : format(number), number,
          unit, number.min, number.max};
}

Cell interval_cell(const Measured& number, const std::string& unit, bool signs) {
  if (!number.known()) return {};
  Cell cell{estimate_text(number, style_for(unit, std::abs(number)), signs), number, unit,
            number.low, number.high};
  // "63 % ± 63" would reach beyond what a share can be.
  if (!signs && unit == "fraction" && number.high - number.low > 0.2 && number.high <= 1)
    cell.text = fmt::format("{:.0f} % ({:.0f} to {:.0f})", 100 * number, 100 * number.low,
                            100 * number.high);
  return cell;
}

void mark_lower_bound(Cell& cell) {
  cell.is_lower_bound = true;
  cell.text.insert(0, "at least ");
}

void mark_understated(Cell& cell) {
  cell.understated = true;
  cell.text += failures_mark;
}

}  // namespace faultline::findings
