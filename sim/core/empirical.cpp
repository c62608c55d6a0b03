#include "sim/core/empirical.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/core/csv_values.hpp"
#include "sim/core/exports/binned.hpp"
#include "sim/core/exports/selector.hpp"
#include "sim/core/exports/summary_table.hpp"
#include "sim/core/exports/unit_row.hpp"
#include "sim/core/jmeter_controllers.hpp"
#include "sim/core/total_rows.hpp"

namespace faultline {
namespace {

/// Whether a header with this heading may need no column to be named.
bool is_known_heading(std::string_view heading) {
  return is_summary_heading(heading) || is_count_heading(heading) ||
         is_one_of(heading, {"metric_value", "elapsed", "response-time", "ttime"});
}

/// Returns the column in which a known tool keeps response times, or else an empty string.
std::string usual_heading(const CsvTable& table, Unit unit) {
  const std::vector<CsvCell>& header = table.header();
  if (header.size() == 2 && is_count_heading(header[1].text)) return header[0].text;
  if (header.size() == 2 && is_count_heading(header[0].text)) return header[1].text;
  if (unit != Unit::duration) return "";
  if (is_k6_export(table)) return "http_req_duration";
  if (is_jmeter_export(table)) return "elapsed";
  if (is_hey_export(table)) return "response-time";
  if (is_ab_export(table)) return "ttime";
  for (const char* heading : {"response_time_ms", "request_time"}) {
    if (table.is_transcript() && table.column(heading)) return heading;
  }
  return "";
}

/// The unit of a duration that a tool writes without one; empty if none is known.
std::string unit_of_tool(const CsvTable& table, const std::string& heading) {
  if (is_jmeter_export(table) && is_one_of(heading, {"elapsed", "latency", "connect"})) return "ms";
  if (is_ab_export(table) && is_one_of(heading, {"ctime", "dtime", "ttime", "wait"})) return "ms";
  const bool nginx = table.is_transcript() &&
                     is_one_of(heading, {"request_time", "upstream_response_time",
                                         "upstream_connect_time", "upstream_header_time"});
  return nginx || is_hey_export(table) ? "s" : "";
}

class EmpiricalReader {
 public:
  EmpiricalReader(CsvTable& table, const std::string& name, std::string_view heading, Unit unit,
                  const std::string& stated_unit)
      : table_(table),
        name_(name),
        heading_(heading),
        unit_(unit),
        stated_unit_(stated_unit),
        controllers_(table) {}

  EmpiricalColumn read() {
    if (!heading_.empty()) find_column();
    if (!stated_unit_.empty()) plain_unit_ = stated_unit_;
    plain_unit_ = unit_of_column(table_, column_, unit_, plain_unit_);
    find_counts();
    if (column_ > 0) table_.keep_hash_rows([](std::string_view) { return true; });
    // A label in place of the value hides a row from `totals_`.
    if (column_ == 0) skip_total_rows(table_, column_);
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
    if (const auto rank = percentile_named(heading_); rank && *rank > 0.5) {
      notes.push_back(fmt::format("drew the {} of each row as if it were a typical value",
                                  shown_text(heading_)));
    }
    if (style.has_decimal_commas()) notes.emplace_back("read commas as decimal marks");
    if (auto summary = weighted(notes)) return {{}, std::move(notes), std::move(summary)};
    return {std::move(values_), std::move(notes)};
  }

 private:
  void find_counts() {
    const std::vector<CsvCell>& header = table_.header();
    for (std::size_t i = 0; i < header.size() && !metric_column_ && !count_column_; ++i) {
      if (i == column_ || !is_count_heading(header[i].text)) continue;
      count_column_ = i;
      count_style_ = NumberStyle(table_, i, true);
    }
  }

  void read_count(const CsvRow& row) {
    if (!count_column_) return;
    const auto count = finite_number(count_style_.plain(cell_at(row, *count_column_)));
    if (count && *count >= 0) {
      counts_.push_back(*count);
    } else if (table_.header().size() == 2) {
      throw CsvError(row.cells[0], "the row has no count (give a number of zero or more)");
    } else {
      count_column_.reset();
    }
  }

  /// A histogram lists each value once, in order unless it has nothing but values and counts.
  std::optional<Distribution> weighted(std::vector<std::string>& notes) {
    if (!count_column_) return std::nullopt;
    counts_.resize(values_.size());  // without the totals
    const std::string heading = shown_text(table_.header()[*count_column_].text);
    const bool ascending =
        std::ranges::adjacent_find(values_, std::greater_equal{}) == values_.end();
    const auto skips = [](double before, double count) { return count != before + 1; };
    const bool numbers_rows = std::ranges::adjacent_find(counts_, skips) == counts_.end();
    // `uniq -c` puts its count first; requests beside their latency are the steps of a load test.
    const bool in_place = *count_column_ > column_ || in_lower_case(heading) == "count";
    if (numbers_rows || !in_place || (table_.header().size() > 2 && !ascending)) {
      notes.push_back(
          fmt::format("drew each row equally often, whatever its \"{}\" (a histogram "
                      "has ascending values, then their counts)",
                      heading));
      return std::nullopt;
    }
    const bool cumulative = in_lower_case(heading).starts_with("cumul");
    std::vector<std::pair<double, Distribution>> parts;
    parts.reserve(values_.size());
    if (std::ranges::max(counts_) == 0 || (cumulative && !std::ranges::is_sorted(counts_))) {
      throw CsvError(
          table_.header()[*count_column_],
          fmt::format(
              "the values of \"{}\" are all zero, or are cumulative and fall (check the column)",
              heading));
    }
    for (std::size_t i = 0; i < values_.size(); ++i) {
      const double below = cumulative && i > 0 ? counts_[i - 1] : 0;
      parts.emplace_back(counts_[i] - below, Distribution::constant(values_[i]));
    }
    notes.push_back(fmt::format("drew each value as often as its \"{}\" says", heading));
    return Distribution::mixture(std::move(parts));
  }

  void find_column() {
    if (const auto column = table_.column(heading_)) {
      column_ = *column;
      const std::string& written = table_.header()[column_].text;
      plain_unit_ = split_heading(written, unit_).unit;
      // Beside "rtt (max)", "rtt (min)" is not in minutes.
      const auto is_maximum = [](const CsvCell& cell) {
        return in_lower_case(cell.text).contains("max");
      };
      const bool doubtful = !in_lower_case(written).contains("minutes");
      if (plain_unit_ == "min" && doubtful && std::ranges::any_of(table_.header(), is_maximum)) {
        plain_unit_.clear();
      }
      const std::string name = in_lower_case(written);
      if (unit_ == Unit::duration && plain_unit_.empty()) plain_unit_ = unit_of_tool(table_, name);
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

  /// Returns whether the row had a value.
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
    if (is_missing_value(cell.text)) {
      ++without_value_;
      return false;
    }
    if (cells.size() < table_.header().size()) ++short_rows_;
    if (heading_.empty() && cells.size() > 1) ++wide_rows_;
    try {
      const std::string number = style.plain(cell);
      values_.push_back(column_quantity(number, unit_, plain_unit_));
      read_count(row);
      totals_.add(row, number, values_.back(), labels_total(cells[0].text));
    } catch (const BadValue& error) {
      if (unit_ == Unit::duration && plain_unit_.empty() && finite_number(cell.text) &&
          in_lower_case(heading_).ends_with("min")) {
        throw CsvError(cell, fmt::format("{}; \"min\" may mean minimum", error.what()));
      }
      const bool may_be_header = heading_.empty() && values_.empty();
      throw CsvError(cell, may_be_header && !starts_like_number(cell.text)
                               ? fmt::format("{} (if this is a header, name the column, as in "
                                             "empirical(file.csv, column))",
                                             error.what())
                               : error.what());
    }
    return true;
  }

  CsvTable& table_;
  const std::string& name_;
  std::string_view heading_;
  Unit unit_;
  const std::string& stated_unit_;
  JmeterControllers controllers_;
  TotalRows totals_;
  std::size_t column_ = 0;
  std::optional<std::size_t> metric_column_;  ///< Only an export of k6 has it.
  std::string plain_unit_;
  std::vector<double> values_;
  std::optional<std::size_t> count_column_;
  NumberStyle count_style_;
  std::vector<double> counts_;  ///< There is one for each value.
  std::size_t other_metrics_ = 0;
  std::size_t without_value_ = 0;
  std::size_t short_rows_ = 0;
  std::size_t wide_rows_ = 0;
};

}  // namespace

EmpiricalColumn read_empirical(std::string bytes, const std::string& name, std::string_view heading,
                               Unit unit, const std::string& stated_unit) {
  Selector wanted = parse_selector(heading);
  CsvTable::HeadingTest is_heading;
  if (!heading.empty()) {
    is_heading = [whole = in_lower_case(heading),
                  part = in_lower_case(wanted.name)](std::string_view cell) {
      const std::string folded = in_lower_case(cell);
      return !cell.empty() && (folded == whole || folded == part || cell == "metric_value");
    };
  }
  try {
    CsvTable table(std::move(bytes), is_heading);
    const bool bare_samples = table.header().empty() && starts_like_number(table.shown_header());
    if (wanted.name.empty() && !bare_samples) table.find_header(is_known_heading);
    if (!heading.empty() && table.column(heading)) wanted = {std::string(heading), {}};
    for (const auto& [label, value] : wanted.labels) table.keep_only(label, value);
    std::vector<std::string> notes;
    if (auto summary = read_summary_table(table, wanted.name, unit, stated_unit, notes)) {
      const std::vector<std::string> skipped = table.notes();
      notes.insert(notes.begin(), skipped.begin(), skipped.end());
      return {{}, std::move(notes), std::move(summary)};
    }
    if (wanted.name.empty()) wanted.name = usual_heading(table, unit);
    if (wanted.name.empty() && !table.header().empty()) {
      throw BadValue(
          fmt::format("{} has a header, so name the column, as in empirical(file.csv, "
                      "column) (it has {})",
                      name, table.shown_header()));
    }
    return EmpiricalReader(table, name, wanted.name, unit, stated_unit).read();
  } catch (const CsvError& error) {
    throw BadValue(fmt::format("{}:{}: {}", name, error.line, error.what()));
  }
}

}  // namespace faultline
