#include "sim/scenario/workload/trace_series.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/core/exports/counter.hpp"
#include "sim/core/exports/transcript.hpp"
#include "sim/scenario/workload/load_columns.hpp"
#include "sim/scenario/workload/load_headings.hpp"
#include "sim/scenario/workload/trace_times.hpp"

namespace faultline {
namespace {

using Measure = TraceFormat::Measure;

constexpr double max_series_requests = 1e15;
constexpr double missed_row = 1.5;  // periods between two rows

/// Requests and bytes must not be added up.
void refuse_several_metrics(const CsvTable& table) {
  const auto metric = table.column(metric_name_column);
  if (!metric) return;
  std::set<std::string> names;
  table.preview([&](const CsvRow& row) { names.insert(shown_text(cell_at(row, *metric).text)); });
  if (names.size() < 2) return;
  throw CsvError({},
                 fmt::format(R"(there are several metrics, such as {0} and {1} (choose one, as in )"
                             R"("counter": "value{{__name__={0}}}"))",
                             *names.begin(), *names.rbegin()));
}

class SeriesReader {
 public:
  SeriesReader(CsvTable& table, const TraceLayout& layout, const TraceFormat& format,
               LoadColumns load, RecordedTrace& trace)
      : table_(table),
        time_column_(*layout.columns[TraceFormat::time]),
        times_(table, layout, format),
        load_(std::move(load)),
        trace_(trace) {}

  void read() {
    read_rows();
    trace_.notes = table_.notes();
    if (samples_.empty()) throw CsvError({}, "no row has a value (export a time with requests)");
    std::ranges::stable_sort(samples_, std::less{}, &Sample::stamp);
    std::vector<TraceStamp> stamps;
    stamps.reserve(samples_.size());
    for (const Sample& sample : samples_) stamps.push_back(sample.stamp);
    add_up(times_.instants(stamps, trace_.notes));
    if (instants_.size() < 2) {
      throw CsvError({}, "load over time needs two times at least (export a range of time)");
    }
    accumulate();
    write_notes();
  }

 private:
  struct Sample {
    TraceStamp stamp;
    std::size_t series;
    double value;
  };

  void read_rows() {
    std::vector<NumberStyle> styles;
    std::vector<double> seconds_per_value;
    for (const std::size_t column : load_.columns) {
      styles.emplace_back(table_, column, load_.measure != Measure::rate);
      seconds_per_value.push_back(seconds_per_load_value(table_, column, load_.measure));
    }
    for (CsvRow row; table_.next(row);) {
      const TraceStamp stamp = times_.read(cell_at(row, time_column_));
      std::vector<CsvCell> cells;
      for (const std::size_t column : load_.columns) {
        cells.push_back(cell_at(row, column));
        if (column < row.cells.size()) row.cells[column].text.clear();
      }
      const std::string labels = labels_of(row, {time_column_});
      for (std::size_t i = 0; i < cells.size(); ++i) {
        if (is_missing_value(cells[i].text)) {
          ++missing_;
          continue;
        }
        const auto value = parse_load_value(styles[i].plain(cells[i]));
        if (!value || value->number < 0 || (value->per_second && load_.measure != Measure::rate)) {
          throw CsvError(cells[i], fmt::format("\"{}\" is not a {} of requests (give a number of "
                                               "zero or more)",
                                               shown_text(cells[i].text),
                                               TraceFormat::measures[load_.measure]));
        }
        const std::size_t rows = labels_.try_emplace(labels, labels_.size()).first->second;
        samples_.push_back({stamp, rows * cells.size() + i,
                            value->number / (value->per_second ? 1 : seconds_per_value[i])});
      }
      if (samples_.size() > most_trace_entries) {
        throw CsvError(row.cells[0],
                       fmt::format("too many values (at most {})", most_trace_entries));
      }
    }
  }

  /// The sum of all series at each time.
  void add_up(const std::vector<Time>& instants) {
    std::set<std::size_t> present;
    for (std::size_t i = 0; i < samples_.size(); ++i) {
      if (instants_.empty() || instants[i] != instants_.back()) {
        instants_.push_back(instants[i]);
        present.clear();
      }
      if (!present.insert(samples_[i].series).second) {
        throw CsvError({"", samples_[i].stamp.line, samples_[i].stamp.column},
                       "this time appears twice (remove one row; if the clocks were changed, "
                       "export the times in UTC)");
      }
      series_ = std::max(series_, present.size());
    }
    sums_.resize(instants_.size());
    if (load_.measure == Measure::counter) return add_up_counters(instants);
    std::size_t row = 0;
    for (std::size_t i = 0; i < samples_.size(); ++i) {
      if (instants[i] != instants_[row]) ++row;
      sums_[row] += samples_[i].value;
    }
  }

  /// Whether the other columns name series. In a load tester's report they are measurements.
  bool has_labelled_counters() const {
    const std::size_t columns = load_.columns.size();
    if (series_ > columns || table_.column(metric_name_column)) return true;
    CounterIncreases joined;
    CounterIncreases apart;
    for (const Sample& sample : samples_) {
      joined.next(std::to_string(sample.series % columns), sample.value);
      apart.next(std::to_string(sample.series), sample.value);
    }
    return 2 * labels_.size() * columns <= samples_.size() && apart.resets() < joined.resets();
  }

  /// Each series has its own scrape times, so its increase is spread back to its previous sample.
  void add_up_counters(const std::vector<Time>& instants) {
    const bool labelled = has_labelled_counters();
    std::map<std::size_t, std::size_t> last_rows;
    std::vector<double> rate_steps(instants_.size());
    std::size_t row = 0;
    for (std::size_t i = 0; i < samples_.size(); ++i) {
      if (instants[i] != instants_[row]) ++row;
      const Sample& sample = samples_[i];
      const std::size_t series = labelled ? sample.series : sample.series % load_.columns.size();
      const double increase = increases_.next(std::to_string(series), sample.value);
      const std::size_t last = std::exchange(last_rows.try_emplace(series, row).first->second, row);
      if (row <= last + 1) {
        sums_[row] += increase;
        continue;
      }
      const double rate = increase / seconds(instants_[row] - instants_[last]);
      rate_steps[last] += rate;
      rate_steps[row] -= rate;
    }
    double rate = 0;
    for (std::size_t i = 1; i < instants_.size(); ++i) {
      rate += rate_steps[i - 1];
      sums_[i] += std::max(rate, 0.0) * seconds(instants_[i] - instants_[i - 1]);
    }
    series_ = last_rows.size();
  }

  /// A rate holds until the next row. A count is of one period, since monitoring leaves out the
  /// periods without requests. A counter's increase is that since the row before.
  void accumulate() {
    period_ = period_of_rows(instants_);
    std::vector<TraceArrivals::Total>& totals = trace_.totals;
    totals.push_back({instants_.front(), 0});
    for (std::size_t i = load_.measure == Measure::counter ? 1 : 0; i < instants_.size(); ++i) {
      const double before = totals.back().requests;
      if (load_.measure == Measure::counter) {
        totals.push_back({instants_[i], before + sums_[i]});
        continue;
      }
      if (period_ >= never - instants_[i]) throw CsvError({}, "the rows are centuries apart");
      const Time next = i + 1 < instants_.size() ? instants_[i + 1] : instants_[i] + period_;
      const double span = seconds(next - instants_[i]);
      const double requests = sums_[i] * (load_.measure == Measure::rate ? span : 1);
      if (span > missed_row * seconds(period_)) {
        ++gaps_;
        if (load_.measure == Measure::count)
          totals.push_back({instants_[i] + period_, before + requests});
      }
      totals.push_back({next, before + requests});
    }
    if (!(totals.back().requests < max_series_requests) || totals.back().requests < 0.5) {
      throw CsvError(
          {}, fmt::format("as a {}, {} gives {:.3g} requests (check the column and its meaning)",
                          TraceFormat::measures[load_.measure],
                          shown_headings(table_, load_.columns), totals.back().requests));
    }
    if (increases_.resets() > 1 && 4 * increases_.resets() > samples_.size()) {
      throw CsvError({},
                     fmt::format(R"({} falls {} times, so it is no counter (give it as "rate" or )"
                                 R"("count" of the trace))",
                                 shown_headings(table_, load_.columns), increases_.resets()));
    }
  }

  void write_notes() {
    std::vector<std::string>& notes = trace_.notes;
    const std::array<std::string, 3> meanings{
        "a request rate", "requests in each " + shown_span(period_), "a running total of requests"};
    const auto& totals = trace_.totals;
    notes.insert(notes.begin(),
                 fmt::format("read {} as {}: {:.0f} requests in {}, peak {}",
                             shown_headings(table_, load_.columns), meanings.at(load_.measure),
                             totals.back().requests, shown_span(totals.back().at - totals[0].at),
                             peak_of(totals)));
    if (series_ > 1) notes.push_back(fmt::format("added up {} series", series_));
    if (missing_ > 0) notes.push_back("skipped " + with_count(missing_, "empty value"));
    if (gaps_ > 0) {
      notes.push_back(fmt::format("{} in {} between rows",
                                  load_.measure == Measure::rate ? "the rate stays" : "no requests",
                                  with_count(gaps_, "longer gap")));
    }
    if (increases_.resets() > 0) {
      notes.push_back("the counter restarted " + with_count(increases_.resets(), "time"));
    }
    if (load_.measure == Measure::count && std::ranges::max(sums_) == 1) {
      notes.emplace_back(
          "no count is above 1, so this may be the statistic Average instead of Sum");
    }
    std::vector<std::size_t> ignored;
    for (std::size_t i = 0; i < table_.header().size(); ++i) {
      if (i != time_column_ && !std::ranges::contains(load_.columns, i)) ignored.push_back(i);
    }
    if (!ignored.empty()) notes.push_back("ignored " + shown_headings(table_, ignored));
  }

  CsvTable& table_;
  std::size_t time_column_;
  TraceTimes times_;
  LoadColumns load_;
  RecordedTrace& trace_;
  std::vector<Sample> samples_;
  std::map<std::string, std::size_t> labels_;  ///< It numbers the distinct label sets.
  std::vector<Time> instants_;                 ///< distinct
  std::vector<double> sums_;                   ///< at each of them
  CounterIncreases increases_;
  Duration period_{};
  std::size_t series_ = 0;  ///< the most values at one time, or the number of counters
  std::size_t missing_ = 0;
  std::size_t gaps_ = 0;
};

}  // namespace

bool read_load_series(CsvTable& table, const TraceLayout& layout, const TraceFormat& format,
                      RecordedTrace& trace) {
  TraceFormat unspread = format;
  unspread.spread = false;
  auto load = find_load(table, layout, unspread);
  if (!load) return false;
  refuse_several_metrics(table);
  if (!format.routes.empty() || format.spread) {
    throw CsvError({},
                   R"("routes" and "spread" need a row for each request, but these rows are )"
                   R"(load over time (remove them; the workload's "mix" chooses the endpoints))");
  }
  std::string doubt;
  if (const std::size_t column = load->columns.front(); column < table.header().size()) {
    const std::string heading = heading_with_unit(table, column);
    if (const auto named = measure_in_heading(heading); named && *named != load->measure) {
      doubt =
          fmt::format(R"(by its name it is a {0}, so check that the trace should not say "{0}")",
                      TraceFormat::measures[*named]);
    }
  }
  SeriesReader(table, layout, unspread, std::move(*load), trace).read();
  if (!doubt.empty()) trace.notes.insert(trace.notes.begin() + 1, doubt);
  return true;
}

std::string peak_of(const std::vector<TraceArrivals::Total>& totals) {
  double peak = 0;
  Time at = totals.front().at;
  for (std::size_t i = 1; i < totals.size(); ++i) {
    const double span = seconds(totals[i].at - totals[i - 1].at);
    const double rate = span > 0 ? (totals[i].requests - totals[i - 1].requests) / span : 0;
    if (rate <= peak * (1 + 1e-9)) continue;
    peak = rate;
    at = totals[i - 1].at;
  }
  return fmt::format("{:.{}f}/s at {}", peak, peak < 10 ? 2 : 0, shown_span(at - Time{}));
}

}  // namespace faultline
