#include "sim/core/csv_values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <utility>

#include <fmt/format.h>

namespace faultline {
namespace {

constexpr std::string_view decimal_digits = "0123456789";

/// The digits and marks with which a cell begins, after its sign.
std::string_view numeral_of(std::string_view cell) {
  if (cell.starts_with('-') || cell.starts_with('+')) cell.remove_prefix(1);
  return cell.substr(0, cell.find_first_not_of("0123456789.,"));
}

/// "1250,5" for "1 250,5", with any kind of space, and "1250" for "1'250".
std::string without_digit_spaces(std::string_view cell) {
  std::size_t digits = std::min(cell.find_first_not_of(decimal_digits), cell.size());
  if (digits == 0 || digits > 3) return std::string(cell);
  std::string number(cell.substr(0, digits));
  std::string_view rest = cell.substr(digits);
  for (const std::string_view space : {" ", "\u00a0", "\u202f", "\u2009", "'", "\u2019"}) {
    while (rest.starts_with(space)) {
      digits = std::min(rest.find_first_not_of(decimal_digits, space.size()), rest.size());
      if (digits != space.size() + 3) break;
      number += rest.substr(space.size(), 3);
      rest.remove_prefix(digits);
    }
  }
  return number.append(rest);
}

char other_mark(char mark) { return mark == '.' ? ',' : '.'; }

/// Whether `whole` is written as "12,345,678" is.
bool is_grouped(std::string_view whole, char mark) {
  const std::size_t first = whole.find(mark);
  if (first == 0 || first > 3 || whole[0] == '0' || (whole.size() - first) % 4 != 0) return false;
  for (std::size_t i = first; i < whole.size(); ++i) {
    if ((whole[i] == mark) != ((i - first) % 4 == 0)) return false;
  }
  return true;
}

/// The decimal mark that a numeral shows by itself; 0 for "12" and for "1,234".
char decimal_mark_of(std::string_view numeral) {
  const std::size_t last = numeral.find_last_of(".,");
  if (last == std::string_view::npos) return 0;
  const char mark = numeral[last];
  if (numeral.contains(other_mark(mark))) return mark;
  if (numeral.find(mark) != last) return is_grouped(numeral, mark) ? other_mark(mark) : '\0';
  return is_grouped(numeral, mark) ? '\0' : mark;
}

std::string unit_named(std::string_view word, Unit unit) {
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 23> words{
      {{"nanos", "ns"},  {"nanoseconds", "ns"},  {"µs", "us"},           {"μs", "us"},
       {"usec", "us"},   {"micros", "us"},       {"microseconds", "us"}, {"msec", "ms"},
       {"millis", "ms"}, {"milliseconds", "ms"}, {"sec", "s"},           {"secs", "s"},
       {"seconds", "s"}, {"minutes", "min"},     {"hours", "h"},         {"bytes", "B"},
       {"kb", "kB"},     {"mb", "MB"},           {"gb", "GB"},           {"kib", "KiB"},
       {"mib", "MiB"},   {"gib", "GiB"},         {"percent", "%"}}};
  const auto names = unit_names(unit);
  const auto is_known = [&](std::string_view name) {  // "offset_y" is not in years
    return std::ranges::contains(names, name) && !is_one_of(name, {"d", "w", "y"});
  };
  if (is_known(word)) return std::string(word);
  std::string folded = in_lower_case(word);
  if (unit == Unit::duration && is_known(folded)) return folded;
  for (const auto& [long_name, name] : words) {
    if (long_name == folded && is_known(name)) return std::string(name);
  }
  return "";
}

bool names_statistic(std::string_view word) {
  const bool percentile = word.starts_with('p') && starts_like_number(word.substr(1));
  return percentile || word == "min" || word == "max" || word == "avg" || word == "mean" ||
         word == "median";
}

/// Takes a date apart from left to right.
class DateText {
 public:
  explicit DateText(std::string_view text) : rest_(text) {}

  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }
  /// A number of so many digits, up to `highest`. If there is none, the text is no date.
  int number(std::size_t min_digits, std::size_t max_digits, int highest) {
    const std::size_t digits = std::min(leading_digits(), max_digits);
    int value = 0;
    std::from_chars(rest_.data(), rest_.data() + digits, value);
    rest_.remove_prefix(digits);
    require(digits >= min_digits && value <= highest);
    return value;
  }
  double fraction() {
    const std::string_view digits = rest_.substr(0, leading_digits());
    rest_.remove_prefix(digits.size());
    require(!digits.empty());
    return finite_number(fmt::format("0.{}", digits)).value_or(0);
  }
  /// "Mar" and "March" are 3; 0, and nothing is taken, if there is no such name.
  unsigned month_name() {
    constexpr std::array<std::string_view, 12> names{
        "january", "february", "march",     "april",   "may",      "june",
        "july",    "august",   "september", "october", "november", "december"};
    if (rest_.size() < 3 || leading_digits() > 0) return 0;
    const std::string word = in_lower_case(rest_.substr(0, 9));
    const auto found = std::ranges::find_if(
        names, [&](std::string_view name) { return word.starts_with(name.substr(0, 3)); });
    if (found == names.end()) return 0;
    rest_.remove_prefix(word.starts_with(*found) ? found->size() : 3);
    return static_cast<unsigned>(found - names.begin()) + 1;
  }
  /// Takes one of these words and returns it; empty if none is next.
  std::string_view take_any(std::initializer_list<std::string_view> words) {
    for (const std::string_view word : words) {
      if (take(word)) return word;
    }
    return {};
  }
  /// Two digits are a year from 2000 on.
  int year() { return leading_digits() == 2 ? 2000 + number(2, 2, 99) : number(4, 4, 9999); }
  bool begins_with_year() const { return leading_digits() == 4; }
  void require(bool condition) { sound_ = sound_ && condition; }
  bool is_whole_date() const { return sound_ && rest_.empty(); }

 private:
  std::size_t leading_digits() const {
    return std::min(rest_.find_first_not_of(decimal_digits), rest_.size());
  }

  std::string_view rest_;
  bool sound_ = true;
};

/// "2026-03-01", "2026/03/01", "01/Mar/2026", "Mar 1, 2026" or, given an order, "01.03.2026".
std::chrono::year_month_day day_of(DateText& date, DateOrder order) {
  const auto small_number = [&] { return static_cast<unsigned>(date.number(1, 2, 31)); };
  const auto take_mark = [&] {
    const std::string_view mark = date.take_any({"/", "-", ".", " "});
    date.require(!mark.empty());
    return mark;
  };
  int year = 0;
  unsigned month = date.month_name();
  unsigned day = 0;
  if (month > 0) {
    take_mark();
    day = small_number();
    date.require(date.take(", "));
    year = date.year();
  } else if (date.begins_with_year()) {
    year = date.year();
    const std::string_view mark = take_mark();
    month = small_number();
    date.require(mark != " " && date.take(mark));
    day = small_number();
  } else {
    day = small_number();
    const std::string_view mark = take_mark();
    month = date.month_name();
    if (month > 0) {
      take_mark();
    } else {
      month = small_number();
      date.require(order != DateOrder::unknown && mark != " " && date.take(mark));
      if (order == DateOrder::month_first) std::swap(day, month);
    }
    year = date.year();
  }
  return {std::chrono::year(year), std::chrono::month(month), std::chrono::day(day)};
}

/// The hour from 0 to 23, after any AM or PM that comes next.
int hour_of_day(DateText& text, int hour) {
  text.take_any({" ", "\u00a0", "\u202f"});
  const bool morning = !text.take_any({"AM", "am", "a.m."}).empty();
  if (!morning && text.take_any({"PM", "pm", "p.m."}).empty()) return hour;
  text.require(hour <= 12);
  return hour % 12 + (morning ? 0 : 12);
}

/// Seconds east of UTC.
std::optional<int> zone_of(DateText& text) {
  text.take(" ");
  const bool utc = text.take("Z") || text.take("z") || text.take("UTC") || text.take("GMT");
  const int sign = text.take("+") ? 1 : text.take("-") ? -1 : 0;
  if (sign == 0) return utc ? std::optional(0) : std::nullopt;
  const int hours = text.number(2, 2, 23);
  const int minutes = text.number(text.take(":") ? 2 : 0, 2, 59);
  return sign * (hours * 3600 + minutes * 60);
}

}  // namespace

NumberStyle::NumberStyle(const CsvTable& table, std::size_t column, bool counts) {
  counts = counts && table.separator() == ';';
  if (!table.may_have_commas() && !counts) return;
  bool commas = false;
  table.preview([&](const CsvRow& row) {
    if (decimal_mark_ != 0 || column >= row.cells.size()) return;
    const std::string text = without_digit_spaces(row.cells[column].text);
    const std::string_view numeral = numeral_of(text);
    decimal_mark_ = decimal_mark_of(numeral);
    commas = commas || numeral.find_first_of(counts ? ".," : ",") != std::string_view::npos;
  });
  // Spreadsheets separate by semicolons where the comma is the decimal mark.
  if (decimal_mark_ == 0 && commas && table.separator() == ';') decimal_mark_ = ',';
}

std::string NumberStyle::plain(const CsvCell& cell) const {
  if (!starts_like_number(cell.text)) return cell.text;
  const std::string unspaced = without_digit_spaces(cell.text);
  std::string_view text = unspaced;
  if (text.starts_with('+') && !numeral_of(text).empty()) text.remove_prefix(1);
  const std::string_view numeral = numeral_of(text);
  const char decimal = decimal_mark_ == 0 ? '.' : decimal_mark_;
  const char grouping = other_mark(decimal);
  if (numeral.contains(grouping)) {
    const std::size_t mark = std::min(numeral.find(decimal), numeral.size());
    if (numeral.find(grouping, mark) != std::string_view::npos ||
        !is_grouped(numeral.substr(0, mark), grouping)) {
      throw CsvError(cell, fmt::format("\"{}\" is not a number with a decimal {} (write all values "
                                       "of a column alike)",
                                       shown_text(text), decimal == '.' ? "point" : "comma"));
    }
    if (decimal_mark_ == 0) {
      throw CsvError(cell, fmt::format("the comma in \"{}\" may mark decimals or thousands (write "
                                       "a decimal point, and no thousands separator)",
                                       shown_text(text)));
    }
  }
  const auto begin = static_cast<std::size_t>(numeral.data() - text.data());
  std::string result(text.substr(0, begin));
  for (const char c : numeral) {
    if (c != grouping) result += c == decimal ? '.' : c;
  }
  return result.append(text.substr(begin + numeral.size()));
}

Heading split_heading(std::string_view heading, Unit unit) {
  constexpr std::string_view breaks = "_ ([])";
  const auto without_breaks = [&](std::string_view text) {
    return text.substr(0, text.find_last_not_of(breaks) + 1);
  };
  Heading whole{in_lower_case(heading), ""};
  for (std::string_view rest = without_breaks(heading); !rest.empty();) {
    const std::size_t begin = rest.find_last_of(breaks) + 1;
    const std::string_view word = rest.substr(begin);
    const bool in_brackets = begin > 0 && (rest[begin - 1] == '(' || rest[begin - 1] == '[');
    rest = without_breaks(rest.substr(0, begin));
    Heading split{in_lower_case(rest), unit_named(word, unit)};
    if (!names_statistic(in_lower_case(word))) return split.unit.empty() ? whole : split;
    if (in_brackets && !split.unit.empty()) whole = split;  // unless a unit stands before it
  }
  return whole;
}

double column_quantity(const std::string& text, Unit unit, const std::string& plain_unit) {
  if (!finite_number(text)) return parse_quantity(shown_text(text), unit);
  if (plain_unit.empty() && unit != Unit::fraction && unit != Unit::none) {
    const auto names = unit_names(unit);
    throw BadValue(fmt::format(R"("{}" has no unit (give it, as in empirical(..., unit: {})))",
                               text, unit == Unit::duration ? "ms" : names.front()));
  }
  return parse_quantity(text + plain_unit, unit);
}

bool is_missing_value(std::string_view cell) {
  return cell.size() <= 9 &&
         is_one_of(in_lower_case(cell), {"", "-", "nan", "null", "n/a", "undefined"});
}

bool is_count_heading(std::string_view heading) {
  return is_one_of(in_lower_case(heading),
                   {"count", "counts", "frequency", "freq", "occurrences", "weight", "samples",
                    "requests", "doc_count", "cumulative", "cumulative_count", "cumulative count"});
}

std::optional<CalendarTime> parse_calendar_time(std::string_view text, DateOrder order) {
  namespace chrono = std::chrono;
  DateText date(text);
  const chrono::year_month_day midnight = day_of(date, order);
  if (!midnight.ok()) return std::nullopt;
  CalendarTime time{chrono::sys_seconds(chrono::sys_days(midnight)).time_since_epoch().count(), 0,
                    false};
  if (!date.take_any({"T", "t", ":", " @ ", ", ", "  ", " "}).empty()) {
    const int hour = date.number(1, 2, 23);
    date.require(date.take(":"));
    int seconds = 60 * date.number(2, 2, 59);
    if (date.take(":")) {
      seconds += date.number(2, 2, 60);
      if (date.take(".") || date.take(",")) time.fraction = date.fraction();
    }
    seconds += 3600 * hour_of_day(date, hour);
    const auto zone = zone_of(date);
    time.has_zone = zone.has_value();
    time.seconds += seconds - zone.value_or(0);
  }
  return date.is_whole_date() ? std::optional(time) : std::nullopt;
}

bool is_k6_export(const CsvTable& table) {
  return table.column("metric_name") && table.column("timestamp") && table.column("metric_value");
}

bool is_jmeter_export(const CsvTable& table) {
  return table.column("timeStamp") && table.column("elapsed") && table.column("label");
}

bool is_hey_export(const CsvTable& table) {
  return table.column("response-time") && table.column("DNS+dialup");
}

bool is_ab_export(const CsvTable& table) {
  return table.column("starttime") && table.column("seconds") && table.column("ttime");
}

bool is_locust_export(const CsvTable& table) {
  return table.column("Name") && table.column("Requests/s") && table.column("Failures/s");
}

void keep_locust_totals(CsvTable& table) {
  if (!table.is_filtered()) table.keep_only("Name", "Aggregated");
}

}  // namespace faultline
