#include "sim/scenario/workload/trace_times.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "sim/core/exports/unit_row.hpp"
#include "sim/core/random.hpp"
#include "sim/core/try_to.hpp"
#include "sim/scenario/workload/trace_dates.hpp"

namespace faultline {
namespace {

constexpr double min_unix_seconds = 1e8;   // 1973, and three years: longer than any run
constexpr double max_trace_seconds = 9e9;  // what fits into nanoseconds

/// Unix times between 1973 and 5138 show their unit by their number of digits.
Duration unit_by_magnitude(double value) {
  Duration unit = std::chrono::seconds(1);
  while (unit > Duration(1) && value * seconds(unit) >= 1000 * min_unix_seconds) unit /= 1000;
  return unit;
}

/// "ms" for a millisecond, "d" for a day.
std::string name_of_time_unit(Duration unit) {
  for (const std::string_view name : unit_names(Unit::duration)) {
    if (parse_duration(fmt::format("1{}", name)) == unit) return std::string(name);
  }
  return "";
}

TraceStamp stamp_of(double value) {
  return {static_cast<std::int64_t>(value), value - std::floor(value), value};
}

/// With all digits of `text`, unless it has an exponent.
TraceStamp stamp_of_number(std::string_view text, double value) {
  TraceStamp stamp = stamp_of(value);
  if (text.find_first_not_of("0123456789.") != std::string_view::npos) return stamp;
  const std::size_t point = std::min(text.find('.'), text.size());
  stamp.whole = 0;
  std::from_chars(text.data(), text.data() + point, stamp.whole);
  stamp.fraction = finite_number(text.substr(point)).value_or(0);
  return stamp;
}

/// Spaces the instants of each whole second evenly over it. Returns how many have moved.
std::size_t spread_over_seconds(std::vector<Time>& instants) {
  constexpr Duration second = std::chrono::seconds(1);
  const auto is_whole = [&](Time at) { return (at - Time{}) % second == Duration::zero(); };
  if (!std::ranges::all_of(instants, is_whole)) return 0;
  std::size_t moved = 0;
  for (auto first = instants.begin(); first != instants.end();) {
    const auto last = std::upper_bound(first, instants.end(), *first);
    for (auto each = first + 1; each != last; ++each, ++moved) {
      *each += second * (each - first) / (last - first);
    }
    first = last;
  }
  return moved;
}

/// Moves each instant to a random one of its tick, if rows share ticks. Evenly spaced requests
/// would never wait for each other. Returns whether it did.
bool scatter_over_ticks(std::vector<Time>& instants, Duration tick) {
  const auto is_whole = [&](Time at) { return (at - Time{}) % tick == Duration::zero(); };
  if (!std::ranges::all_of(instants, is_whole) ||
      std::ranges::adjacent_find(instants) == instants.end()) {
    return false;
  }
  RandomStream random(1, "trace/spread");
  for (Time& at : instants) at += Duration(random.below(static_cast<std::uint64_t>(tick.count())));
  std::ranges::sort(instants);
  return true;
}

}  // namespace

std::string shown_span(Duration span) {
  const double length = seconds(span);
  if (length >= 3 * 86400) return fmt::format("{:.4g}d", length / 86400);
  if (length >= 2 * 3600) return fmt::format("{:.3g}h", length / 3600);
  return length >= 120 ? fmt::format("{:.3g}min", length / 60) : fmt::format("{:.3g}s", length);
}

TraceTimes::TraceTimes(const CsvTable& table, const TraceLayout& layout, const TraceFormat& format)
    : table_(table),
      layout_(layout),
      format_(format),
      style_(table, layout.columns[TraceFormat::time].value_or(0)),
      dates_(std::make_unique<TraceDates>(table, layout.columns[TraceFormat::time].value_or(0))) {}

TraceTimes::~TraceTimes() = default;

Duration TraceTimes::unit_of_numbers() const {
  const std::string unit =
      unit_of_column(table_, layout_.columns[TraceFormat::time].value_or(0), Unit::duration,
                     layout_.time_unit ? name_of_time_unit(*layout_.time_unit) : "");
  if (layout_.time_unit) return *layout_.time_unit;
  return unit.empty() ? unit_by_magnitude(earliest_.value) : parse_duration("1" + unit);
}

TraceStamp TraceTimes::parse(const CsvCell& cell, Form& form) {
  const auto refusal = [&] {
    return CsvError(cell, fmt::format("\"{}\" is not a time (seconds since the start such as 12.5, "
                                      "a Unix time, or a date such as 2026-03-01T10:00:00Z)",
                                      shown_text(cell.text)));
  };
  if (const auto date = dates_->read(cell)) {
    form = date->has_zone ? Form::zoned_date : Form::local_date;
    return {date->seconds, date->fraction, static_cast<double>(date->seconds) + date->fraction};
  }
  if (cell.text.find_first_of(":/") != std::string::npos) throw refusal();
  const std::string text = style_.plain(cell);
  if (const auto value = finite_number(text)) {
    if (*value < 0 || *value > 9e18) throw refusal();
    form = Form::number;
    return stamp_of_number(text, *value);
  }
  const auto value = try_parse_quantity(text, Unit::duration);
  if (!value || *value < 0 || *value > max_trace_seconds) throw refusal();
  form = Form::duration;
  return stamp_of(*value);
}

TraceStamp TraceTimes::read(const CsvCell& cell) {
  Form form{};
  TraceStamp stamp = parse(cell, form);
  stamp.line = cell.line;
  stamp.column = cell.column;
  if (form_ && form != *form_) {
    throw CsvError(cell, fmt::format("\"{}\" is not written like \"{}\" in line {} (give all times "
                                     "or none a date, a time zone or a unit)",
                                     shown_text(cell.text), earliest_text_, earliest_.line));
  }
  if (!form_ || stamp < earliest_) {
    earliest_ = stamp;
    earliest_text_ = shown_text(cell.text);
  }
  form_ = form;
  return stamp;
}

std::vector<Time> TraceTimes::instants(const std::vector<TraceStamp>& stamps,
                                       std::vector<std::string>& notes) const {
  using enum TraceLayout::Tool;
  const bool numbers = form_ == Form::number;
  const bool dates = form_ == Form::local_date || form_ == Form::zoned_date;
  const Duration unit = numbers ? unit_of_numbers() : std::chrono::seconds(1);
  const bool unix_times = numbers && earliest_.value * seconds(unit) >= min_unix_seconds;
  const bool shift = format_.shift.value_or(dates || unix_times || layout_.tool != other);
  std::vector<Time> instants;
  instants.reserve(stamps.size());
  for (const TraceStamp& stamp : stamps) {
    const std::int64_t whole = stamp.whole - earliest_.whole;
    const double offset = (shift ? static_cast<double>(whole) : stamp.value) * seconds(unit);
    if (offset < 0 || offset > max_trace_seconds) {
      throw CsvError({"", stamp.line, stamp.column},
                     fmt::format("this time is centuries away from {} (write all times in the "
                                 "same unit)",
                                 shift || &stamp != stamps.data() ? earliest_text_ : "the start"));
    }
    const double fraction = (stamp.fraction - earliest_.fraction) * seconds(unit);
    instants.emplace_back(shift ? unit * whole + from_seconds(fraction) : from_seconds(offset));
  }
  // Rounding must not undo the order.
  for (std::size_t i = 1; i < instants.size(); ++i) {
    instants[i] = std::max(instants[i], instants[i - 1]);
  }
  if (!dates && style_.has_decimal_commas()) notes.emplace_back("read commas as decimal marks");
  if (std::string order = dates_->note(); !order.empty()) notes.push_back(std::move(order));
  if (shift && earliest_.value != 0) {
    const std::string unit_name = name_of_time_unit(unit);
    notes.push_back(fmt::format("shifted all times so that {}{} is at 0s", earliest_text_,
                                unix_times ? " (Unix time in " + unit_name + ")" : ""));
  }
  if (format_.spread.value_or(layout_.tool == k6 || layout_.tool == libcachesim)) {
    if (const std::size_t moved = spread_over_seconds(instants); moved > 0) {
      notes.push_back(fmt::format("times are whole seconds: moved {} to fill each second evenly",
                                  with_count(moved, "row")));
    } else if (format_.spread) {
      notes.emplace_back("\"spread\" moved no row: it needs whole seconds that several rows share");
    }
  } else if (!format_.spread && (dates || unix_times) && earliest_.fraction == 0) {
    // Spreadsheets drop the seconds of a date.
    const bool minutes = dates && std::ranges::count(earliest_text_, ':') == 1;
    if (scatter_over_ticks(instants, std::chrono::seconds(minutes ? 60 : 1))) {
      notes.push_back(
          fmt::format("times are whole {0}s: spread the rows of each {0} over it at random",
                      minutes ? "minute" : "second"));
    }
  }
  return instants;
}

}  // namespace faultline
