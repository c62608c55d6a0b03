#include "sim/scenario/workload/trace_dates.hpp"

#include <utility>

#include <fmt/format.h>

#include "sim/core/exports/unit_row.hpp"

namespace faultline {
namespace {

/// The only order in which the text is a date.
DateOrder order_shown_by(std::string_view text) {
  const bool day_first = parse_calendar_time(text, DateOrder::day_first).has_value();
  const bool month_first = parse_calendar_time(text, DateOrder::month_first).has_value();
  if (day_first == month_first) return DateOrder::unknown;
  return day_first ? DateOrder::day_first : DateOrder::month_first;
}

/// The order of a format such as "dd/mm/yyyy hh:mm".
DateOrder order_stated_by(const std::string& format) {
  if (!format.contains("yy")) return DateOrder::unknown;
  if (format.starts_with('d')) return DateOrder::day_first;
  return format.starts_with('m') ? DateOrder::month_first : DateOrder::unknown;
}

const char* leading_part(DateOrder order) {
  return order == DateOrder::day_first ? "day" : "month";
}

}  // namespace

std::optional<CalendarTime> TraceDates::read(const CsvCell& cell) {
  if (const auto date = parse_calendar_time(cell.text)) return date;
  const std::size_t mark = cell.text.find_first_of("/.-");
  if (mark > 2 || cell.text.find(cell.text[mark], mark + 1) == std::string::npos) {
    return std::nullopt;  // Most numbers end here.
  }
  const auto day_first = parse_calendar_time(cell.text, DateOrder::day_first);
  const auto month_first = parse_calendar_time(cell.text, DateOrder::month_first);
  if (!day_first && !month_first) return std::nullopt;
  if (!std::exchange(searched_, true)) find_order(cell);
  if (order_ == DateOrder::day_first && day_first) return day_first;
  if (order_ == DateOrder::month_first && month_first) return month_first;
  const bool same = day_first && month_first && day_first->seconds == month_first->seconds;
  if (same || std::exchange(refused_, true)) return day_first ? day_first : month_first;
  if (order_ == DateOrder::unknown) {
    throw CsvError(cell,
                   fmt::format(R"("{}" may begin with the day or the month, and no other )"
                               "date shows which (write dates as 2026-03-01, or add a row "
                               "under the header with dd/mm/yyyy or mm/dd/yyyy in this column)",
                               shown_text(cell.text)));
  }
  throw CsvError(cell,
                 fmt::format(R"("{}" begins with the {}, but "{}" in line {} with the {} )"
                             "(write all dates in one order, or as 2026-03-01)",
                             shown_text(cell.text), leading_part(order_shown_by(cell.text)),
                             shown_text(evidence_.text), evidence_.line, leading_part(order_)));
}

void TraceDates::find_order(const CsvCell& first) {
  evidence_ = table_.unit(column_);
  const std::string format = in_lower_case(written_unit(table_, column_));
  if (format.starts_with("yy")) {
    refused_ = true;
    throw CsvError(first, fmt::format(R"("{}" does not begin with a year of four digits )"
                                      "(write dates as 2026-03-01)",
                                      shown_text(first.text)));
  }
  order_ = order_stated_by(format);
  const auto consider = [&](const CsvCell& cell) {
    if (order_ != DateOrder::unknown) return;
    order_ = order_shown_by(cell.text);
    evidence_ = cell;
  };
  consider(first);
  if (order_ != DateOrder::unknown) return;
  table_.preview([&](const CsvRow& row) { consider(cell_at(row, column_)); });
}

std::string TraceDates::note() const {
  if (order_ == DateOrder::unknown) return "";
  return fmt::format(R"(read dates with the {} first, as "{}" in line {} shows)",
                     leading_part(order_), shown_text(evidence_.text), evidence_.line);
}

}  // namespace faultline
