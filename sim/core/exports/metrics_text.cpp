// Metrics as plain text: Prometheus's exposition format and HdrHistogram's percentile table.
#include <algorithm>
#include <cctype>

#include "sim/core/csv.hpp"
#include "sim/core/exports/selector.hpp"
#include "sim/core/exports/transcript.hpp"

namespace faultline {
namespace {

std::string_view take_word(std::string_view& rest) {
  rest.remove_prefix(std::min(rest.size(), rest.find_first_not_of(" \t")));
  const std::string_view word = rest.substr(0, rest.find_first_of(" \t"));
  rest.remove_prefix(word.size());
  return word;
}

/// Writes `name{label="value"} 12`; false if the line is something else.
bool write_prometheus_sample(TranscriptWriter& writer, std::string_view line) {
  const auto in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == ':'; };
  const auto after_name = std::ranges::find_if_not(line, in_name);
  if (after_name == line.begin() || after_name == line.end() || starts_like_number(line)) {
    return false;
  }
  const std::optional<Selector> series =
      *after_name == '{' ? take_selector(line) : Selector{std::string(take_word(line)), {}};
  const std::string_view value = take_word(line);
  std::string_view next = take_word(line);
  if (finite_number(next)) next = take_word(line);  // a timestamp; "#" begins an exemplar
  if (!series || !is_one_of(next, {"", "#"}) || !std::ranges::all_of(series->name, in_name) ||
      !(finite_number(value) || value == "NaN" || value.ends_with("Inf"))) {
    return false;
  }
  writer.set(metric_name_column, series->name);
  for (const auto& [label, text] : series->labels) writer.set(label, text);
  writer.set("value", value);
  return true;
}

}  // namespace

std::optional<Transcript> transcribe_prometheus_text(std::string_view text) {
  TranscriptWriter writer;
  bool recognised = false;  // lines of a name and a number may as well be a table
  std::size_t malformed = 0;
  for_each_line(text, [&](std::string_view line, std::size_t number) {
    if (line.starts_with('#')) {
      recognised = recognised || line.starts_with("# TYPE ");
    } else if (write_prometheus_sample(writer, line)) {
      recognised = recognised || line.contains('{');
      writer.end_row(number);
    } else {
      malformed = number;
    }
    return malformed == 0;
  });
  if (!recognised || writer.rows() == 0) return std::nullopt;
  if (malformed > 0) {
    throw CsvError({"", malformed, 1},
                   "this is not a sample in Prometheus's text format (such as "
                   "name{label=\"a\"} 12; remove the line)");
  }
  return writer.finish("read as Prometheus metrics");
}

std::optional<Transcript> transcribe_hdr_histogram(std::string_view text) {
  TranscriptWriter writer;
  std::string heading;
  bool wrk2 = false;
  std::size_t tables = 0;
  bool in_table = false;
  for_each_line(text, [&](std::string_view line, std::size_t number) {
    wrk2 = wrk2 || line.starts_with("Detailed Percentile spectrum");
    const std::string_view value = take_word(line);
    const std::string_view percentile = take_word(line);
    if (value.starts_with("Value") && percentile == "Percentile" &&
        take_word(line) == "TotalCount") {
      in_table = ++tables == 1;
      if (in_table) heading = wrk2 ? "Value_ms" : value;
    } else if (in_table && starts_like_number(value) && starts_like_number(percentile)) {
      writer.set(heading, value);
      writer.set("Percentile", percentile);
      writer.end_row(number);
    } else {
      in_table = false;
    }
    return tables > 0 || number < 1000;
  });
  if (tables == 0) return std::nullopt;
  return writer.finish(tables == 1 ? "read as an HdrHistogram"
                                   : "read the first of " + with_count(tables, "HdrHistogram"));
}

}  // namespace faultline
