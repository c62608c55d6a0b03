#include "sim/scenario/workload/load_columns.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/exports/selector.hpp"
#include "sim/core/exports/transcript.hpp"
#include "sim/core/try_to.hpp"
#include "sim/core/unit_spellings.hpp"
#include "sim/scenario/workload/load_headings.hpp"
#include "sim/scenario/workload/trace_times.hpp"

namespace faultline {
namespace {

using Measure = TraceFormat::Measure;

/// Monitoring leaves out rows only at such periods.
constexpr Duration min_sparse_period = std::chrono::seconds(10);

/// A number in any locale, a rate, a duration or a size; not an IP address.
bool looks_measured(const std::string& text) {
  if (text.find_first_not_of("0123456789.,' \u00a0\u202f") == std::string::npos) {
    return std::ranges::count(text, '.') <= 2;
  }
  try {
    return parse_load_value(text) || in_standard_unit(text, Unit::duration) ||
           in_standard_unit(text, Unit::size);
  } catch (const BadValue&) {
    return true;  // with a decimal comma
  }
}

/// What the first rows show of a file.
class RowSample {
 public:
  RowSample(const CsvTable& table, const TraceLayout& layout, const TraceFormat& format)
      : table_(table), layout_(layout) {
    constexpr std::size_t max_rows = 2000;
    table.preview([&](const CsvRow& row) {
      if (rows_.size() < max_rows) rows_.push_back(row);
    });
    for (std::size_t column = 0; column < table.header().size(); ++column) {
      if (is_numeric(column)) numeric_.push_back(column);
    }
    if (!numeric_.empty()) find_period(format);
  }

  /// The columns of numbers that have no role.
  const std::vector<std::size_t>& numeric() const { return numeric_; }
  /// Zero unless the rows are evenly spaced, as those of a log are not.
  Duration period() const { return period_; }
  /// Whether different times are at least a second apart.
  bool is_coarse() const { return coarse_; }
  bool has_bad_times() const { return has_bad_times_; }
  bool repeats_times() const { return repeats_; }
  /// A few rows may be evenly spaced by chance, or by hand if they have no dates.
  bool is_periodic() const {
    return period_ > Duration::zero() && rows_.size() > (has_clock_times_ ? 2 : 3);
  }
  /// Scripts of requests may be periodic too, but have no dates.
  bool is_monitoring() const { return has_clock_times_ && is_periodic(); }
  const CsvRow& first() const { return rows_.front(); }

  bool has_rate_units(std::size_t column) const {
    return std::ranges::any_of(rows_, [&](const CsvRow& row) {
      const auto value = parse_load_value(cell_at(row, column).text);
      return value && value->per_second;
    });
  }

 private:
  bool is_numeric(std::size_t column) const {
    if (std::ranges::contains(layout_.columns, std::optional(column))) return false;
    if (table_.is_transcript() && table_.column("value")) return table_.column("value") == column;
    std::size_t measured = 0;
    std::size_t other = 0;
    for (const CsvRow& row : rows_) {
      const std::string& text = cell_at(row, column).text;
      if (!is_missing_value(text)) ++(looks_measured(text) ? measured : other);
    }
    // Bad cells are reported where they are, and must not make the rows pass for requests.
    return measured > other || (!rows_.empty() && measure_in_heading(heading_with_unit(
                                                      table_, column)) == Measure::rate);
  }

  void find_period(const TraceFormat& format) {
    std::vector<Time> instants;
    try {
      TraceTimes times(table_, layout_, format);
      std::vector<TraceStamp> stamps;
      stamps.reserve(rows_.size());
      for (const CsvRow& row : rows_) {
        stamps.push_back(times.read(cell_at(row, *layout_.columns[TraceFormat::time])));
      }
      std::sort(stamps.begin(), stamps.end());
      has_clock_times_ = stamps.front().value > 1e8;
      std::vector<std::string> notes;
      instants = times.instants(stamps, notes);
    } catch (const CsvError&) {
      has_bad_times_ = true;
      return;
    }
    instants.erase(std::unique(instants.begin(), instants.end()), instants.end());
    repeats_ = instants.size() < rows_.size();
    coarse_ = true;
    if (instants.size() < 2) return;
    const Duration period = period_of_rows(instants);
    std::size_t even = 0;
    for (std::size_t i = 1; i < instants.size(); ++i) {
      const double gap = seconds(instants[i] - instants[i - 1]);
      const double periods = gap / seconds(period);
      const bool may_skip = period >= min_sparse_period;
      even +=
          std::abs(periods - (may_skip ? std::max(1.0, std::round(periods)) : 1)) < 0.2 ? 1U : 0U;
      coarse_ = coarse_ && gap > 0.95;
    }
    // Several rows in each second are a log without fractions of seconds.
    if (seconds(period) > (repeats_ ? 1.5 : 0.95) && 5 * even >= 4 * (instants.size() - 1))
      period_ = period;
  }

  const CsvTable& table_;
  const TraceLayout& layout_;
  std::vector<CsvRow> rows_;
  std::vector<std::size_t> numeric_;
  Duration period_{};
  bool coarse_ = false;
  bool repeats_ = false;
  bool has_bad_times_ = false;
  bool has_clock_times_ = false;
};

/// `measure` is that of the first column, if it is known.
[[noreturn]] void refuse_unclear(const CsvTable& table, const std::vector<std::size_t>& columns,
                                 std::optional<Measure> measure) {
  const CsvCell& first = table.header()[columns.front()];
  const bool plain =
      first.text == shown_text(first.text) && first.text.find_first_of("\"\\") == std::string::npos;
  const std::string example =
      plain ? fmt::format("\"{}\"", first.text) : std::to_string(columns.front() + 1);
  const bool one = columns.size() == 1;
  throw CsvError(
      first,
      fmt::format(
          R"(the rows look like a metric over time, but it is unclear {} (write "trace": )"
          R"({{"file": ..., "{}": {}}}{}{}; "rate": false replays one request for each row))",
          one ? fmt::format("what {} means", shown_headings(table, columns))
              : fmt::format("which of {} to replay", shown_headings(table, columns)),
          TraceFormat::measures[measure.value_or(Measure::rate)], example,
          measure ? ""
                  : R"( for requests a second, "count" for the requests between two rows, or )"
                    R"("counter" for a running total)",
          one ? "" : "; true adds up all columns"));
}

/// Whether a column of numbers may be load, so that its rows must not pass for requests.
bool may_be_load(const RowSample& sample, const std::string& heading) {
  if (describes_one_request(heading))
    return sample.is_monitoring() && sample.period() >= min_sparse_period;
  return sample.is_periodic() || (in_lower_case(heading) == "value" && sample.is_coarse());
}

std::optional<LoadColumns> guess_load(const CsvTable& table, const TraceLayout& layout,
                                      const RowSample& sample) {
  if (sample.has_bad_times()) return std::nullopt;  // the reader of requests lists them
  const auto metric = table.column(metric_name_column);
  const bool response = table.is_transcript() && table.column("value");  // with any labels
  const bool kinds = layout.columns[TraceFormat::kind].has_value();
  const bool keys = layout.columns[TraceFormat::key].has_value();
  if (!response && ((kinds && keys) || ((kinds || keys) && !sample.is_monitoring()))) {
    return std::nullopt;
  }
  std::vector<LoadColumns> known;
  std::vector<std::size_t> unknown;
  for (const std::size_t column : sample.numeric()) {
    const std::string heading =
        metric ? cell_at(sample.first(), *metric).text : heading_with_unit(table, column);
    const auto measure =
        sample.has_rate_units(column) ? Measure::rate : measure_in_heading(heading);
    const bool spaced = sample.period() > Duration::zero() || (response && sample.is_coarse()) ||
                        (measure == Measure::rate && sample.is_coarse() && !sample.repeats_times());
    if (measure && spaced) {
      known.push_back({*measure, {column}});
    } else if (measure || may_be_load(sample, response ? "value" : heading)) {
      unknown.push_back(column);
    }
  }
  if (known.size() == 1) return known.front();
  if (!known.empty()) unknown.clear();
  for (const LoadColumns& each : known) unknown.push_back(each.columns.front());
  if (unknown.empty()) return std::nullopt;
  refuse_unclear(table, unknown, known.empty() ? std::nullopt : std::optional(known[0].measure));
}

/// The column's whole name, or else its name without labels.
Selector selector_in(const CsvTable& table, const TraceFormat& format) {
  const std::string& heading = std::get<std::string>(*format.load->column);
  return table.column(heading) ? Selector{heading, {}} : parse_selector(heading);
}

bool is_named(const TraceFormat& format) {
  return format.load && format.load->column &&
         std::holds_alternative<std::string>(*format.load->column);
}

}  // namespace

void choose_series(CsvTable& table, const TraceFormat& format) {
  if (is_named(format)) {
    for (const auto& [label, value] : selector_in(table, format).labels) {
      table.keep_only(label, value);
    }
  }
  if (is_locust_export(table)) keep_locust_totals(table);
}

std::optional<LoadColumns> find_load(const CsvTable& table, const TraceLayout& layout,
                                     const TraceFormat& format) {
  if (format.load && format.load->column) {
    TraceFormat::Column column = *format.load->column;
    if (is_named(format)) {
      const std::string name = selector_in(table, format).name;
      column = name.empty() ? "value" : name;
    }
    const auto found = named_column(table, column);
    return found ? std::optional(LoadColumns{format.load->measure, {*found}}) : std::nullopt;
  }
  if (!format.load && is_locust_export(table)) {
    const auto total = table.column("Total Request Count");
    return LoadColumns{total ? Measure::counter : Measure::rate,
                       {total ? *total : *table.column("Requests/s")}};
  }
  if (!format.load && layout.tool != TraceLayout::Tool::other) return std::nullopt;
  const RowSample sample(table, layout, format);
  if (!format.load) return guess_load(table, layout, sample);
  if (sample.numeric().empty()) {
    throw CsvError({},
                   fmt::format("no column has numbers (the file has {})", table.shown_header()));
  }
  std::vector<std::size_t> columns = sample.numeric();
  if (columns.size() > 1) {
    std::erase(columns, table.column("total").value_or(max_csv_columns));  // It sums the others.
  }
  return LoadColumns{format.load->measure, columns};
}

std::string shown_headings(const CsvTable& table, const std::vector<std::size_t>& columns) {
  constexpr std::size_t max_listed = 4;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < columns.size() && i < max_listed; ++i) {
    names.push_back(columns[i] < table.header().size()
                        ? fmt::format("\"{}\"", shown_text(table.header()[columns[i]].text))
                        : fmt::format("column {}", columns[i] + 1));
  }
  return fmt::format("{}{}", fmt::join(names, ", "), columns.size() > max_listed ? ", ..." : "");
}

std::optional<LoadValue> parse_load_value(std::string text) {
  if (const auto number = finite_number(text)) return LoadValue{*number, false};
  for (const auto& [suffix, exponent] : {std::pair{"K", "e3"}, {"k", "e3"}, {"Mil", "e6"}}) {
    if (!text.ends_with(suffix)) continue;
    const std::string digits = text.substr(0, text.find_first_not_of("0123456789."));
    const auto number = finite_number(digits + exponent);
    return number ? std::optional(LoadValue{*number, false}) : std::nullopt;
  }
  if (text.ends_with("/m")) text += "in";
  const auto rate = try_parse_quantity(text, Unit::rate);
  return rate ? std::optional(LoadValue{*rate, true}) : std::nullopt;
}

Duration period_of_rows(const std::vector<Time>& distinct) {
  std::vector<Duration> gaps;
  Duration::rep divisor = 0;
  for (std::size_t i = 1; i < distinct.size(); ++i) {
    gaps.push_back(distinct[i] - distinct[i - 1]);
    divisor = std::gcd(divisor, gaps.back().count());
  }
  std::ranges::sort(gaps);
  return Duration(divisor) >= min_sparse_period ? Duration(divisor) : gaps[(gaps.size() - 1) / 2];
}

}  // namespace faultline
