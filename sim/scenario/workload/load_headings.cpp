#include "sim/scenario/workload/load_headings.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>

#include <fmt/format.h>

#include "sim/core/csv_values.hpp"
#include "sim/core/exports/unit_row.hpp"
#include "sim/core/try_to.hpp"

namespace faultline {
namespace {

/// The words of a heading in lower case, without labels in braces. A slash is the word "per".
class HeadingWords {
 public:
  explicit HeadingWords(std::string_view heading) {
    bool in_labels = false;
    bool in_word = false;
    if (heading.starts_with('/')) return;  // a path, such as /m/home
    for (const char c : in_lower_case(heading)) {
      in_labels = c == '{' || (in_labels && c != '}');
      const bool letter = !in_labels && std::isalnum(static_cast<unsigned char>(c)) != 0;
      if (letter && !in_word) words_.emplace_back();
      if (letter) words_.back() += c;
      if (!in_labels && c == '/') words_.emplace_back("per");
      if (!in_labels) text_ += c;
      in_word = letter;
    }
  }

  bool has(std::initializer_list<std::string_view> any) const {
    return std::ranges::any_of(words_, [&](const auto& word) { return is_one_of(word, any); });
  }
  bool has_only(std::initializer_list<std::string_view> all) const {
    return std::ranges::all_of(words_, [&](const auto& word) { return is_one_of(word, all); });
  }
  bool has_per(std::initializer_list<std::string_view> units) const {
    return std::ranges::adjacent_find(words_, [&](const auto& first, const auto& second) {
             return first == "per" && is_one_of(second, units);
           }) != words_.end();
  }
  bool contains(std::string_view text) const { return text_.contains(text); }
  bool ends_with(std::string_view text) const {
    return std::string_view(text_).substr(0, text_.find('}')).ends_with(text);
  }

 private:
  std::vector<std::string> words_;
  std::string text_;
};

/// 300 for "increase(requests_total[5m])".
std::optional<double> range_in(std::string_view heading) {
  const std::size_t open = heading.rfind('[');
  if (open == std::string_view::npos) return std::nullopt;
  std::string range(heading.substr(open + 1, heading.find(']', open) - open - 1));
  if (range.ends_with('m')) range += "in";
  // A variable of Grafana is no duration.
  const double length = try_parse_quantity(range, Unit::duration).value_or(0);
  return length > 0 ? std::optional(length) : std::nullopt;
}

}  // namespace

std::optional<double> seconds_of_rate(std::string_view heading) {
  const HeadingWords words(heading);
  if (words.contains("increase(")) return range_in(heading);
  if (words.has({"rps", "qps", "tps", "reqps"}) || words.has_per({"s", "sec", "second"})) return 1;
  if (words.has({"rpm"}) || words.has_per({"m", "min", "minute"})) return 60;
  if (words.has_per({"h", "hr", "hour"})) return 3600;
  if (words.has_per({"d", "day"})) return 86400;
  return std::nullopt;
}

std::optional<TraceFormat::Measure> measure_in_heading(std::string_view heading) {
  using enum TraceFormat::Measure;
  const HeadingWords words(heading);
  if (words.has({"failures", "failure", "failed", "errors", "error", "4xx", "5xx", "bytes", "cpu",
                 "bucket", "average", "minimum", "maximum", "samplecount"}) ||
      words.contains("_sum")) {
    return std::nullopt;
  }
  if (words.contains("[") && (words.contains("rate(") || words.contains("increase("))) {
    if (words.contains("*") || words.has({"per"})) return std::nullopt;
    return words.contains("rate(") || range_in(heading) ? std::optional(rate) : std::nullopt;
  }
  const bool of_requests =
      words.has({"request", "requests", "req", "reqs", "rps", "qps", "tps", "reqps", "rpm",
                 "queries", "ops", "operations", "calls", "hits", "messages", "transactions"});
  if (of_requests && seconds_of_rate(heading)) return rate;
  if ((of_requests && words.ends_with("_total")) || words.contains("_seconds_count"))
    return counter;
  const bool counts =
      words.has({"count", "sum"}) &&
      words.has_only({"count", "sum", "request", "requests", "doc", "of", "records"});
  if (counts || words.has({"requestcount", "invocations"})) return count;
  return std::nullopt;
}

std::string heading_with_unit(const CsvTable& table, std::size_t column) {
  const std::string& heading = table.header()[column].text;
  for (const Unit unit : {Unit::rate, Unit::duration, Unit::size}) {
    if (standard_unit(table, column, unit).empty()) continue;
    return fmt::format("{} ({})", heading, written_unit(table, column));
  }
  return heading;
}

double seconds_per_load_value(const CsvTable& table, std::size_t column,
                              TraceFormat::Measure measure) {
  if (column >= table.header().size()) return 1;
  const std::string unit = unit_of_column(table, column, Unit::rate, "");
  const bool is_rate = measure == TraceFormat::rate;
  const auto named = is_rate ? seconds_of_rate(table.header()[column].text) : std::nullopt;
  if (unit.empty()) return named.value_or(1);
  const double stated = 1 / parse_quantity("1" + unit, Unit::rate);
  if (is_rate && std::abs(named.value_or(stated) / stated - 1) < 1e-9)
    return named.value_or(stated);
  const CsvCell& cell = table.unit(column);
  throw CsvError(cell, fmt::format(R"(the row of units says "{}", but {} (correct one of them))",
                                   shown_text(cell.text),
                                   is_rate ? "the heading names another rate"
                                           : fmt::format(R"(the column is read as a "{}")",
                                                         TraceFormat::measures[measure])));
}

bool describes_one_request(std::string_view heading) {
  return !split_heading(heading, Unit::duration).unit.empty() ||
         HeadingWords(heading).has({"size", "bytes", "length", "status", "code", "latency", "time",
                                    "duration", "elapsed", "id", "port"}) ||
         is_one_of(in_lower_case(heading), {"user", "client"});
}

}  // namespace faultline
