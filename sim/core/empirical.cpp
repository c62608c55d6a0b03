#include "sim/core/empirical.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/core/csv_values.hpp"
#include "sim/core/jmeter_controllers.hpp"
#include "sim/core/total_rows.hpp"

namespace faultline {
namespace {

bool labels_total(std::string_view cell) {
  std::string label = in_lower_case(cell);
  if (label.ends_with(':')) label.pop_back();
  return label == "total" || label == "grand total" || label == "sum" || label == "average";
}

class EmpiricalReader {
 public:
  EmpiricalReader(CsvTable& table, const std::string& name, std::string_view heading, Unit unit)
      : table_(table), name_(name), heading_(heading), unit_(unit), controllers_(table) {}

  EmpiricalColumn read() {
    if (!heading_.empty()) find_column();
    if (column_ > 0) table_.keep_hash_rows([](std::string_view) { return true; });
    const NumberStyle style(table_, column_);
    for (CsvRow row; table_.next(row);) {
      if (controllers_.skip(row.cells) || !read_row(row, style)) continue;
      if (values_.size() > max_empirical_values) {
        throw BadValue(fmt::format("{} has more than {} values (keep a sample of them)", name_,
                                   max_empirical_values));
      }
    }
    if (values_.empty()) {
      throw BadValue(metric_column_
                         ? fmt::format("{} has no column or k6 metric \"{}\" (name one such as "
                                       "http_req_duration)",
                                       name_, heading_)
                         : fmt::format("{} has no values (at least one is needed)", name_));
    }
    std::vector<std::string> notes = table_.notes();
    const auto count = [&](std::size_t rows, std::string_view verb, std::string_view which) {
      if (rows > 0) notes.push_back(fmt::format("{} {} {}", verb, with_count(rows, "row"), which));
    };
    const std::size_t totals = metric_column_ || is_jmeter_export(table_) ? 0 : totals_.count();
    values_.resize(values_.size() - totals);
    count(totals, "skipped", "of totals");
    count(controllers_.skipped(), "skipped", "of JMeter's transaction controllers");
    count(other_metrics_, "skipped", "of other k6 metrics");
    count(without_value_, "skipped", "without a value");
    count(short_rows_, "used", "with fewer values than the header has columns");
    count(wide_rows_, "used only the first column of", "with several");
    if (style.has_decimal_commas()) notes.emplace_back("read commas as decimal marks");
    return {std::move(values_), std::move(notes)};
  }

 private:
  void find_column() {
    if (const auto column = table_.column(heading_)) {
      column_ = *column;
      const std::string& written = table_.header()[column_].text;
      plain_unit_ = split_heading(written, unit_).unit;
      // Beside "rtt (max)", "rtt (min)" is not in minutes.
      const auto is_maximum = [](const CsvCell& cell) {
        return in_lower_case(cell.text).find("max") != std::string::npos;
      };
      const bool doubtful = in_lower_case(written).find("minutes") == std::string::npos;
      if (plain_unit_ == "min" && doubtful && std::ranges::any_of(table_.header(), is_maximum)) {
        plain_unit_.clear();
      }
      const std::string name = in_lower_case(written);
      const bool timing = name == "elapsed" || name == "latency" || name == "connect";
      if (timing && unit_ == Unit::duration && is_jmeter_export(table_)) plain_unit_ = "ms";
      if (name == "sentbytes" && unit_ == Unit::size) plain_unit_ = "B";
      if (name == "metric_value" && is_k6_export(table_)) {
        throw BadValue(
            fmt::format("metric_value of {} mixes all k6 metrics (name one instead, "
                        "such as http_req_duration)",
                        name_));
      }
    } else if (is_k6_export(table_)) {
      column_ = table_.column("metric_value").value_or(0);
      metric_column_ = table_.column("metric_name");
      const std::string metric = in_lower_case(heading_);
      const bool timing = metric.ends_with("_duration") ||
                          (metric.starts_with("http_req_") && metric != "http_req_failed");
      plain_unit_ = split_heading(heading_, unit_).unit;
      if (timing && unit_ == Unit::duration) plain_unit_ = "ms";
      if (metric.starts_with("data_") && unit_ == Unit::size) plain_unit_ = "B";
    } else if (const std::string header = table_.shown_header(); header.empty()) {
      throw BadValue(fmt::format("{} is empty (it needs a header and a value)", name_));
    } else {
      throw BadValue(fmt::format("{} has no column \"{}\" (it has {})", name_, heading_, header));
    }
  }

  /// Whether it had a value.
  bool read_row(const CsvRow& row, const NumberStyle& style) {
    const std::vector<CsvCell>& cells = row.cells;
    if (std::max(column_, metric_column_.value_or(0)) >= cells.size()) {
      throw CsvError(cells[0], "the line has too few columns");
    }
    if (metric_column_ && in_lower_case(cells[*metric_column_].text) != in_lower_case(heading_)) {
      ++other_metrics_;
      return false;
    }
    const CsvCell& cell = cells[column_];
    if (cell.text.empty()) {
      ++without_value_;
      return false;
    }
    if (cells.size() < table_.header().size()) ++short_rows_;
    if (heading_.empty() && cells.size() > 1) ++wide_rows_;
    try {
      const std::string number = style.plain(cell);
      values_.push_back(quantity(number));
      totals_.add(row, number, values_.back(), labels_total(cells[0].text));
    } catch (const BadValue& error) {
      const bool may_be_header = heading_.empty() && values_.empty();
      throw CsvError(cell, may_be_header && !starts_like_number(cell.text)
                               ? fmt::format("{} (if this is a header, name the column, as in "
                                             "empirical(file.csv, column))",
                                             error.what())
                               : error.what());
    }
    return true;
  }

  /// A quantity with its unit, or a plain number in the unit of the column.
  double quantity(const std::string& text) const {
    if (!finite_number(text)) return parse_quantity(shown_text(text), unit_);
    if (plain_unit_.empty() && unit_ != Unit::fraction && unit_ != Unit::none) {
      const auto names = unit_names(unit_);
      const bool minimum = unit_ == Unit::duration && in_lower_case(heading_).ends_with("min");
      throw BadValue(fmt::format(
          "\"{0}\" has no unit (add one, as in {0}{1}, or end the column's name with it, as in "
          "x_{1}{2})",
          text, names[names.size() / 2],
          minimum ? "; \"min\" may mean minimum, so write \"minutes\" for those" : ""));
    }
    return parse_quantity(text + plain_unit_, unit_);
  }

  CsvTable& table_;
  const std::string& name_;
  std::string_view heading_;
  Unit unit_;
  JmeterControllers controllers_;
  TotalRows totals_;
  std::size_t column_ = 0;
  std::optional<std::size_t> metric_column_;  ///< of k6
  std::string plain_unit_;
  std::vector<double> values_;
  std::size_t other_metrics_ = 0;
  std::size_t without_value_ = 0;
  std::size_t short_rows_ = 0;
  std::size_t wide_rows_ = 0;
};

}  // namespace

EmpiricalColumn read_empirical(std::string bytes, const std::string& name, std::string_view heading,
                               Unit unit) {
  CsvTable::HeadingTest is_heading;
  if (!heading.empty()) {
    is_heading = [wanted = in_lower_case(heading)](std::string_view cell) {
      return in_lower_case(cell) == wanted || cell == "metric_value";
    };
  }
  try {
    CsvTable table(std::move(bytes), is_heading);
    return EmpiricalReader(table, name, heading, unit).read();
  } catch (const CsvError& error) {
    throw BadValue(fmt::format("{}:{}: {}", name, error.line, error.what()));
  }
}

}  // namespace faultline
