// What the cells of a CSV file mean: numbers of any locale, units in headings, dates.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/csv.hpp"
#include "sim/core/units.hpp"

namespace faultline {

/// How one column writes its numbers. "1,234" means what the column's other values show.
class NumberStyle {
 public:
  NumberStyle() = default;
  /// Infers the style from the table's unread rows. In a file that is separated by semicolons,
  /// `counts` such as "9.000" have a thousands separator.
  NumberStyle(const CsvTable& table, std::size_t column, bool counts = false);

  /// The cell with a decimal point and without thousands separators; what follows the number stays.
  /// Throws CsvError if it is ambiguous, or unlike the others.
  std::string plain(const CsvCell& cell) const;
  bool has_decimal_commas() const { return decimal_mark_ == ','; }

 private:
  char decimal_mark_ = 0;  ///< 0 if nothing shows it
};

/// A heading cut into its name and its unit: "rtt_ms", "RTT (ms)", "rtt_ms_p99".
struct Heading {
  std::string name;  ///< in lower case
  std::string unit;  ///< as parse_quantity() knows it; empty if there is none
};
/// "rtt_min" has no unit, since it may be a minimum; "wait (min)" and "wait_minutes" have.
Heading split_heading(std::string_view heading, Unit unit);

/// A quantity with its unit, or a plain number in `plain_unit`. Throws BadValue.
double column_quantity(const std::string& text, Unit unit, const std::string& plain_unit);
/// An empty cell, or what exports write for one: "NaN", "null", "N/A", "-".
bool is_missing_value(std::string_view cell);
/// Whether a column so named says how often the value beside it occurred.
bool is_count_heading(std::string_view heading);

struct CalendarTime {
  std::int64_t seconds;  ///< since 1970 in UTC; without a zone, as if it were UTC
  double fraction;
  bool has_zone;
};
/// Which comes first in a date such as 01/03/2026.
enum class DateOrder : std::uint8_t { unknown, day_first, month_first };
/// "2026-03-01T10:00:00.1Z", "2026/03/01 10:00:00,100 +0100", "2026-03-01",
/// "01/Mar/2026:10:00:00 +0000", "Mar 1, 2026 @ 10:00:00.000". Given an order, also
/// "3/1/2026 10:00 AM" and "01.03.26 10:00".
std::optional<CalendarTime> parse_calendar_time(std::string_view text,
                                                DateOrder order = DateOrder::unknown);

/// Whether the table is what `k6 run --out csv` writes: a row for each sample of each metric.
bool is_k6_export(const CsvTable& table);
/// Whether the table is a results file (JTL) of JMeter.
bool is_jmeter_export(const CsvTable& table);
/// Whether the table is what `hey -o csv` writes; what `ab -g` writes.
bool is_hey_export(const CsvTable& table);
bool is_ab_export(const CsvTable& table);
/// Whether the table is Locust's statistics, or their history.
bool is_locust_export(const CsvTable& table);
/// Keeps Locust's rows for all requests together, unless rows have been chosen already.
void keep_locust_totals(CsvTable& table);

}  // namespace faultline
