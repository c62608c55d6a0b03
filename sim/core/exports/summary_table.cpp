#include "sim/core/exports/summary_table.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/csv_values.hpp"
#include "sim/core/exports/binned.hpp"
#include "sim/core/exports/counter.hpp"
#include "sim/core/exports/ranges.hpp"
#include "sim/core/exports/selector.hpp"
#include "sim/core/exports/transcript.hpp"
#include "sim/core/exports/unit_row.hpp"
#include "sim/core/total_rows.hpp"

namespace faultline {
namespace {

constexpr std::size_t max_percentile_rows = 20'000;

bool is_bound_heading(std::string_view heading) {
  const auto is_bound = [&](Unit unit) {
    return is_one_of(split_heading(heading, unit).name,
                     {"le", "bucket", "upper", "upper_bound", "upper bound", "up to"});
  };
  return is_bound(Unit::duration) || is_bound(Unit::size);
}

bool is_percentile_heading(std::string_view heading) {
  return is_one_of(in_lower_case(heading), {"percentile", "quantile", "percentage served"});
}

/// The bound in a heading of Grafana: "0.25", "+Inf", or a series with the label le.
std::optional<std::string> bound_in_heading(std::string_view heading) {
  if (starts_like_number(heading) || names_infinity(heading)) return std::string(heading);
  if (const auto series = take_selector(heading)) {
    for (const auto& [label, value] : series->labels) {
      if (label == "le") return value;
    }
  }
  return std::nullopt;
}

/// "p99", "99%", "p99_ms", "p99 (ms)", "latency_p99", "Min Response Time".
std::optional<double> percentile_in_heading(std::string_view heading) {
  if (const auto whole = percentile_named(heading)) return whole;
  if (in_lower_case(heading).contains("size")) return std::nullopt;
  for (std::size_t from = 0; from < heading.size();) {
    const std::size_t end = std::min(heading.find_first_of("_ ", from), heading.size());
    if (const auto fraction = percentile_named(heading.substr(from, end - from))) return fraction;
    from = end + 1;
  }
  return std::nullopt;
}

class SummaryReader {
 public:
  SummaryReader(CsvTable& table, const std::string& column, Unit unit,
                const std::string& stated_unit, std::vector<std::string>& notes)
      : table_(table),
        header_(table.header()),
        column_(column),
        unit_(unit),
        plain_unit_(stated_unit),
        notes_(notes) {}

  std::optional<Distribution> read() {
    const bool prometheus = table_.column(metric_name_column).has_value();
    if (prometheus) choose_metric();
    if (const auto ranges = range_column()) {
      if (const auto counts = count_column(*ranges)) return buckets_in_ranges(*ranges, *counts);
    }
    const auto bounds = filled_column(is_bound_heading);
    if (bounds && (prometheus || column_.empty() || names_only(*bounds) || column_ == "value")) {
      if (const auto counts = count_column(*bounds)) return buckets_in_rows(*bounds, *counts);
    }
    if (const auto ranks = filled_column(is_percentile_heading)) return percentiles_in_rows(*ranks);
    if (header_.size() >= 2 && labels_percentiles()) return percentiles_in_rows(0);
    if (!column_.empty() || header_.empty()) return std::nullopt;
    const auto is_last_bucket = [](const CsvCell& heading) {
      return names_infinity(bound_in_heading(heading.text).value_or(""));
    };
    if (std::ranges::any_of(header_, is_last_bucket)) return buckets_in_columns();
    return percentiles_in_columns();
  }

 private:
  bool names_only(std::size_t column) const { return table_.column(column_) == column; }

  /// The first column with such a heading, and a number or a percentile under it.
  std::optional<std::size_t> filled_column(bool (*is_heading)(std::string_view)) const {
    for (std::size_t i = 0; i < header_.size(); ++i) {
      if (!is_heading(header_[i].text)) continue;
      bool filled = false;
      table_.preview([&](const CsvRow& row) {
        const std::string& text = cell_at(row, i).text;
        filled = filled || starts_like_number(text) || percentile_named(text);
      });
      if (filled) return i;
    }
    return std::nullopt;
  }

  /// The columns in which most of the first rows pass the test.
  template <class Test>
  std::vector<std::size_t> columns_with(Test test) const {
    constexpr std::size_t max_rows = 200;
    std::map<std::size_t, std::size_t> passed;
    std::size_t rows = 0;
    table_.preview([&](const CsvRow& row) {
      if (rows == max_rows) return;
      ++rows;
      for (std::size_t i = 0; i < row.cells.size(); ++i)
        passed[i] += test(row.cells[i].text) ? 1U : 0U;
    });
    std::vector<std::size_t> columns;
    for (const auto& [column, count] : passed) {
      if (2 * count > rows) columns.push_back(column);
    }
    return columns;
  }

  /// The columns beside this one that have numbers, as remarks do not.
  std::vector<std::size_t> numbers_beside(std::size_t column) const {
    std::vector<std::size_t> columns = columns_with([](const std::string& text) {
      return starts_like_number(text) && text.size() - text.find_last_of("0123456789") <= 5;
    });
    std::erase(columns, column);
    return columns;
  }

  /// The column of labels such as "0-10". If no heading is known, the header is the row above them.
  std::optional<std::size_t> range_column() {
    if (table_.is_transcript() || (header_.empty() && table_.shown_header().empty()))
      return std::nullopt;
    for (const std::size_t column : columns_with(range_named)) {
      if (!column_.empty() && !names_only(column)) continue;
      std::string above;
      bool found = false;
      table_.preview([&](const CsvRow& row) {
        found = found || range_named(cell_at(row, column).text);
        if (!found) above = cell_at(row, column).text;
      });
      if (!above.empty()) table_.find_header([&](std::string_view cell) { return cell == above; });
      return column;
    }
    return std::nullopt;
  }

  /// Whether the first column has "p50", "p99" and the like.
  bool labels_percentiles() const {
    const std::string heading = in_lower_case(header_[0].text);
    if (!percentile_named(heading) &&
        !is_one_of(heading, {"", "stat", "statistic", "metric", "name", "label", "p"})) {
      return false;  // p1 may be a partition
    }
    std::size_t rows = 0;
    std::set<double> ranks;
    if (starts_like_number(header_[1].text)) ranks.insert(-1);  // the header is the first row
    table_.preview([&](const CsvRow& row) {
      ++rows;
      if (const auto rank = percentile_named(row.cells[0].text)) ranks.insert(*rank);
    });
    return ranks.size() >= 2 && *ranks.rbegin() >= 0.5 && 2 * ranks.size() > rows && !names_only(0);
  }

  /// Keeps the rows of one histogram or summary among the metrics of Prometheus.
  void choose_metric() {
    const std::size_t names = *table_.column(metric_name_column);
    const auto le = table_.column("le");
    const auto quantile = table_.column("quantile");
    std::set<std::string> metrics;
    table_.preview([&](const CsvRow& row) {
      const auto has = [&](auto label) { return label && !cell_at(row, *label).text.empty(); };
      if (has(le) || has(quantile)) metrics.insert(cell_at(row, names).text);
    });
    // Micrometer exports both, and the buckets say more.
    for (auto each = metrics.begin(); each != metrics.end();) {
      each = metrics.contains(*each + "_bucket") ? metrics.erase(each) : std::next(each);
    }
    std::string metric = metrics.contains(column_) ? column_ : column_ + "_bucket";
    if (metrics.size() == 1 && (column_.empty() || column_ == "value")) metric = *metrics.begin();
    if (!metrics.contains(metric)) {
      std::vector<std::string> known;
      known.reserve(metrics.size());
      for (const std::string& each : metrics) known.push_back(shown_text(each));
      throw BadValue(known.empty() ? "there is no histogram or summary among the metrics (export "
                                     "one with the label le or quantile)"
                                   : fmt::format("name a histogram or a summary, as in "
                                                 "empirical(FILE, METRIC) ({})",
                                                 suggestion(shown_text(column_), known)));
    }
    take_unit_of(metric);
    find_mean(metric.substr(0, metric.rfind("_bucket")));
    table_.keep_only(std::string(metric_name_column), metric);
    if (column_.empty()) notes_.push_back("took " + shown_text(metric));
    column_ = "value";
  }

  /// Computes the mean from the series _sum and _count of one scrape.
  void find_mean(const std::string& metric) {
    const std::size_t names = *table_.column(metric_name_column);
    const auto values = table_.column("value");
    if (!values || table_.column("time")) return;
    double sum = 0;
    double count = 0;
    table_.preview([&](const CsvRow& row) {
      const double value = finite_number(cell_at(row, *values).text).value_or(0);
      if (cell_at(row, names).text == metric + "_sum") sum += value;
      if (cell_at(row, names).text == metric + "_count") count += value;
    });
    if (sum > 0 && count > 0)
      mean_ = column_quantity(fmt::format("{}", sum / count), unit_, plain_unit_);
  }

  /// The heading may also be a series: http_request_duration_seconds_bucket{le="0.1"}.
  void take_unit_of(std::string_view heading) {
    heading = heading.substr(0, std::min(heading.find('{'), heading.find("_bucket")));
    if (plain_unit_.empty()) plain_unit_ = split_heading(heading, unit_).unit;
  }

  void take_unit_of(std::size_t column) {
    take_unit_of(header_[column].text);
    plain_unit_ = unit_of_column(table_, column, unit_, plain_unit_);
  }

  std::optional<std::size_t> count_column(std::size_t bounds) const {
    if (const auto value = table_.column("value")) return value;
    for (std::size_t i = 0; i < header_.size(); ++i) {
      if (i != bounds && is_count_heading(header_[i].text)) return i;
    }
    if (!column_.empty() && !names_only(bounds)) return std::nullopt;
    if (header_.size() == 2) return 1 - bounds;
    const std::vector<std::size_t> numbers = numbers_beside(bounds);
    return numbers.size() == 1 ? std::optional(numbers[0]) : std::nullopt;
  }

  double number_in(const CsvCell& cell, const NumberStyle& style, Unit unit) const {
    try {
      return column_quantity(style.plain(cell), unit, unit == unit_ ? plain_unit_ : "");
    } catch (const BadValue& error) {
      throw CsvError(cell, error.what());
    }
  }

  double bound_in(const CsvCell& cell, const NumberStyle& style) const {
    return names_infinity(cell.text) ? std::numeric_limits<double>::infinity()
                                     : number_in(cell, style, unit_);
  }

  /// A row for each bucket, and perhaps for each series and time.
  Distribution buckets_in_rows(std::size_t bounds, std::size_t counts) {
    take_unit_of(bounds);
    skip_total_rows(table_, bounds);
    const NumberStyle bound_style(table_, bounds);
    const NumberStyle count_style(table_, counts, true);
    const auto time = table_.column("time");
    std::set<std::string> times;
    if (time) table_.preview([&](const CsvRow& row) { times.insert(cell_at(row, *time).text); });
    const bool counters = times.size() > 1 && table_.column(metric_name_column);
    BucketCounts buckets;
    CounterIncreases increases;
    std::map<std::string, BucketCounts> series;
    for (CsvRow row; table_.next(row);) {
      if (is_missing_value(cell_at(row, counts).text)) continue;
      double count = number_in(cell_at(row, counts), count_style, Unit::none);
      if (counters) count = increases.next(labels_of(row, {*time, counts}), count);
      const double bound = bound_in(cell_at(row, bounds), bound_style);
      buckets[bound] += count;
      series[labels_of(row, {time.value_or(counts), counts, bounds})][bound] += count;
    }
    // Series may differ in their bounds, so cumulative counts cannot be added first.
    std::vector<BucketCounts> separate;
    for (auto& [labels, own] : series) {
      if (own.size() > 1 && is_cumulative(own)) separate.push_back(std::move(own));
    }
    if (separate.size() > 1 && separate.size() == series.size()) {
      notes_.push_back(fmt::format("added up {} series (choose among them with {{label=value}})",
                                   series.size()));
      return histogram(std::move(separate), true);
    }
    const std::string counted = in_lower_case(header_[counts].text);
    const bool rising = std::ranges::is_sorted(buckets, {}, &BucketCounts::value_type::second);
    return histogram({buckets},
                     is_cumulative(buckets) ||
                         (rising && (split_heading(header_[bounds].text, unit_).name == "le" ||
                                     counted.starts_with("cumul"))));
  }

  /// A row for each range. Ranges that all begin at 0 are cumulative, unless their counts fall.
  Distribution buckets_in_ranges(std::size_t ranges, std::size_t counts) {
    if (ranges < header_.size()) take_unit_of(ranges);
    const NumberStyle bound_style(table_, ranges);
    const NumberStyle count_style(table_, counts, true);
    BucketCounts buckets;
    std::vector<std::tuple<CsvCell, double, double>> closed;  // These have a lower bound.
    for (CsvRow row; table_.next(row);) {
      const CsvCell& label = cell_at(row, ranges);
      CsvCell count = cell_at(row, counts);
      if (label.text.empty() || labels_total(label.text) || is_missing_value(count.text)) continue;
      const WrittenRange range = range_named(label.text).value_or(WrittenRange{"", label.text});
      const auto bound = [&](const std::string& text, const char* open) {
        return bound_in({text.empty() ? open : text, label.line, label.column}, bound_style);
      };
      const double upper = bound(range.upper, "inf");
      const double lower = range.lower.empty() ? 0 : bound(range.lower, "");
      if (count.text.ends_with('%')) count.text.resize(count.text.find_last_not_of("% ") + 1);
      buckets[upper] += number_in(count, count_style, Unit::none);
      if (lower > 0) closed.emplace_back(label, lower, upper);
    }
    const auto has_end = [](const auto& each) { return std::isfinite(std::get<2>(each)); };
    const auto finite = std::ranges::subrange(buckets.begin(), buckets.find(bound_in({"inf"}, {})));
    const bool rising = std::ranges::is_sorted(finite, {}, &BucketCounts::value_type::second);
    if (counts < header_.size() && in_lower_case(header_[counts].text).starts_with("cumul")) {
      buckets = without_accumulation(std::move(buckets));
    } else if (rising && std::ranges::distance(finite) > 1 &&
               std::ranges::none_of(closed, has_end)) {
      for (const auto& [upper, own] : without_accumulation({finite.begin(), finite.end()}))
        buckets[upper] = own;
      notes_.emplace_back(
          "read the counts as cumulative (if they are not, write ranges such as 10-20)");
    }
    for (const auto& [label, lower, upper] : closed) buckets.try_emplace(lower, 0);
    for (const auto& [label, lower, upper] : closed) {
      if (buckets.upper_bound(lower) == buckets.find(upper)) continue;
      throw CsvError(label,
                     fmt::format("the range \"{}\" is empty, or overlaps another (correct it)",
                                 shown_text(label.text)));
    }
    return histogram({buckets}, false);
  }

  /// A column for each bucket, and a row for each time.
  Distribution buckets_in_columns() {
    struct BucketColumn {
      std::size_t column;
      double bound;
      NumberStyle style;
    };
    std::vector<BucketColumn> columns;
    skip_total_rows(table_, 0);
    for (std::size_t i = 0; i < header_.size(); ++i) {
      const auto bound = bound_in_heading(header_[i].text);
      if (!bound) continue;
      if (*bound != header_[i].text) take_unit_of(header_[i].text);
      const CsvCell cell{*bound, header_[i].line, header_[i].column};
      columns.push_back({i, bound_in(cell, NumberStyle()), NumberStyle(table_, i)});
    }
    std::size_t rows = 0;
    table_.preview([&](const CsvRow&) { ++rows; });
    BucketCounts buckets;
    CounterIncreases increases;
    for (CsvRow row; table_.next(row);) {
      for (const auto& [column, bound, style] : columns) {
        if (is_missing_value(cell_at(row, column).text)) continue;
        const std::string& series = header_[column].text;
        const bool counter = rows > 1 && parse_selector(series).name.ends_with("_bucket");
        const double count = number_in(cell_at(row, column), style, Unit::none);
        buckets[bound] += counter ? increases.next(series, count) : count;
      }
    }
    return histogram({buckets}, is_cumulative(buckets));
  }

  Distribution histogram(std::vector<BucketCounts> histograms, bool cumulative) {
    constexpr double close_enough = 0.05;
    double all = 0;
    double overflowing = 0;
    for (BucketCounts& buckets : histograms) {
      if (cumulative) buckets = without_accumulation(std::move(buckets));
      for (const auto& [bound, count] : buckets) {
        all += count;
        if (std::isinf(bound)) overflowing += count;
      }
    }
    const double uniform = histogram_distribution(histograms).mean();
    const bool differs = mean_ && std::abs(uniform / *mean_ - 1) > close_enough;
    const auto shape = differs ? shape_with_mean(histograms, *mean_) : std::nullopt;
    Distribution distribution = histogram_distribution(histograms, shape.value_or(BucketShape{}));
    notes_.push_back(fmt::format("a histogram{}, {}", cumulative ? " with cumulative counts" : "",
                                 outline(distribution)));
    if (differs) {
      notes_.push_back(shape ? fmt::format("moved the values within their buckets to match _sum "
                                           "(evenly spread, their mean is {})",
                                           rounded(uniform))
                             : fmt::format("_sum gives a mean of {}, which the buckets rule out",
                                           rounded(*mean_)));
    }
    if (overflowing > 0) {
      notes_.push_back(
          fmt::format("{:.2g} % of the values lie above the highest bound, and are drawn as {}",
                      100 * overflowing / all, rounded(distribution.quantile(1 - 1e-12))));
    }
    return distribution;
  }

  /// A row for each percentile.
  Distribution percentiles_in_rows(std::size_t ranks) {
    const std::size_t values = value_column(ranks);
    take_unit_of(values);
    const NumberStyle rank_style(table_, ranks);
    const NumberStyle value_style(table_, values);
    std::vector<CsvRow> rows;
    if (percentile_named(header_[ranks].text)) rows.push_back({header_, {}});  // it has no header
    for (CsvRow row; table_.next(row);) rows.push_back(row);
    double highest = written_unit(table_, ranks) == "%" ? 100 : 0;
    for (const CsvRow& row : rows) {
      highest = std::max(highest, finite_number(rank_style.plain(cell_at(row, ranks))).value_or(0));
    }
    PercentileValues percentiles;
    std::size_t skipped = 0;
    for (const CsvRow& row : rows) {
      const CsvCell& rank = cell_at(row, ranks);
      const auto plain = finite_number(rank_style.plain(rank));
      const auto fraction = plain ? *plain / (highest > 1 ? 100 : 1) : percentile_named(rank.text);
      if (!fraction || is_missing_value(cell_at(row, values).text)) {
        ++skipped;
        continue;
      }
      // HdrHistogram repeats a percentile where it runs out of digits.
      if (*fraction < 0 || *fraction > 1 ||
          (percentiles.contains(*fraction) && *fraction < 0.9999)) {
        throw CsvError(rank, fmt::format("the percentile {} is out of range, or appears twice "
                                         "(choose one series with COLUMN{{label=value}})",
                                         shown_text(rank.text)));
      }
      percentiles[*fraction] = number_in(cell_at(row, values), value_style, unit_);
    }
    if (skipped > 0)
      notes_.push_back("skipped " + with_count(skipped, "row") + " without a percentile");
    return noted(percentile_distribution(percentiles), percentiles);
  }

  std::size_t value_column(std::size_t ranks) const {
    if (header_.size() == 2 && column_.empty()) return 1 - ranks;
    const auto values = table_.column(column_.empty() ? "value" : column_);
    if (values && *values != ranks) return *values;
    std::vector<std::size_t> numbers = numbers_beside(ranks);
    std::erase_if(numbers, [&](std::size_t i) { return is_count_heading(header_[i].text); });
    if (column_.empty() && numbers.size() == 1) return numbers[0];
    throw BadValue(
        fmt::format("name the column with the values of the percentiles, as in "
                    "empirical(FILE, COLUMN) (the file has {})",
                    table_.shown_header()));
  }

  /// A column for each percentile. Several rows, such as times or endpoints, are mixed.
  std::optional<Distribution> percentiles_in_columns() {
    std::map<double, std::size_t> columns;
    const bool locust = is_locust_export(table_);
    for (std::size_t i = 0; i < header_.size(); ++i) {
      const auto fraction = percentile_in_heading(header_[i].text);
      if (!fraction || (locust && !header_[i].text.ends_with('%'))) continue;
      const auto [first, is_new] = columns.try_emplace(*fraction, i);
      if (is_new || percentile_named(header_[i].text)) continue;
      throw CsvError(header_[i], fmt::format(R"("{}" and "{}" are the same percentile (export one )"
                                             "series)",
                                             shown_text(header_[first->second].text),
                                             shown_text(header_[i].text)));
    }
    if (columns.size() < 2) return std::nullopt;
    if (locust && table_.column("Timestamp")) {
      throw BadValue(
          "the rows of Locust's history overlap in time (give its file _stats.csv instead)");
    }
    if (locust) keep_locust_totals(table_);
    if (locust && plain_unit_.empty()) plain_unit_ = "ms";
    skip_total_rows(table_, 0);
    std::vector<NumberStyle> styles;
    styles.reserve(columns.size());
    for (const auto& [fraction, column] : columns) styles.emplace_back(table_, column);
    const std::string stated_unit = plain_unit_;
    std::vector<std::pair<double, Distribution>> parts;
    PercentileValues last;
    std::size_t skipped = 0;
    for (CsvRow row; table_.next(row);) {
      PercentileValues percentiles;
      auto style = styles.begin();
      for (const auto& [fraction, column] : columns) {
        plain_unit_ = stated_unit;
        take_unit_of(column);
        const CsvCell& cell = cell_at(row, column);
        if (!is_missing_value(cell.text)) percentiles[fraction] = number_in(cell, *style, unit_);
        ++style;
      }
      if (percentiles.size() < 2) {
        ++skipped;
        continue;
      }
      try {
        if (parts.size() == max_percentile_rows) {
          throw BadValue(fmt::format("too many rows of percentiles (at most {})", parts.size()));
        }
        parts.emplace_back(1, percentile_distribution(percentiles));
      } catch (const BadValue& error) {
        throw CsvError(row.cells[0], error.what());
      }
      last = std::move(percentiles);
    }
    if (parts.empty()) throw BadValue("no row has two percentiles (such as p50 and p99)");
    if (skipped > 0)
      notes_.push_back("skipped " + with_count(skipped, "row") + " without percentiles");
    if (parts.size() > 1) {
      notes_.push_back(fmt::format(
          "mixed {} rows with equal weight (choose one with {{column=value}})", parts.size()));
    }
    return noted(Distribution::mixture(std::move(parts)), last);
  }

  Distribution noted(Distribution distribution, const PercentileValues& percentiles) {
    notes_.push_back(with_count(percentiles.size(), "percentile") + ", " + outline(distribution));
    if (const double highest = percentiles.rbegin()->first; highest < 1) {
      notes_.push_back(fmt::format("no value is drawn above p{:g}, since the file has no maximum",
                                   100 * highest));
    }
    return distribution;
  }

  std::string outline(const Distribution& distribution) const {
    return fmt::format("mean {}, median {}, p99 {}", rounded(distribution.mean()),
                       rounded(distribution.quantile(0.5)), rounded(distribution.quantile(0.99)));
  }

  std::string rounded(double value) const {
    if (unit_ != Unit::duration) {
      return print_quantity(finite_number(fmt::format("{:.3g}", value)).value_or(0), unit_);
    }
    return value >= 0.9995 ? fmt::format("{:.3g}s", value) : fmt::format("{:.3g}ms", 1000 * value);
  }

  CsvTable& table_;
  const std::vector<CsvCell>& header_;
  std::string column_;
  Unit unit_;
  std::string plain_unit_;
  std::vector<std::string>& notes_;
  std::optional<double> mean_;  ///< where the file states it
};

}  // namespace

bool is_summary_heading(std::string_view heading) {
  return is_bound_heading(heading) || is_percentile_heading(heading) ||
         is_one_of(in_lower_case(heading), {"stat", "statistic"}) ||
         names_infinity(bound_in_heading(heading).value_or("")) ||
         (percentile_in_heading(heading) && !starts_like_number(heading));
}

std::optional<Distribution> read_summary_table(CsvTable& table, const std::string& column,
                                               Unit unit, const std::string& stated_unit,
                                               std::vector<std::string>& notes) {
  try {
    return SummaryReader(table, column, unit, stated_unit, notes).read();
  } catch (const BadValue& error) {
    throw CsvError({}, error.what());
  }
}

}  // namespace faultline
