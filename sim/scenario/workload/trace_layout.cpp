#include "sim/scenario/workload/trace_layout.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/csv_values.hpp"

namespace faultline {
namespace {

/// The headings that a role is found by, the best first.
const std::vector<std::string_view>& usual_headings(std::size_t role) {
  static const std::array<std::vector<std::string_view>, TraceFormat::roles.size()> headings{{
      {"time", "timestamp", "@timestamp", "datetime", "ts"},
      {"kind", "op", "operation", "method"},
      {"key", "object", "obj_id", "object_id", "lbn", "url"},
      {"writes"},
  }};
  return headings.at(role);
}

/// The time headings of nginx, hey, ab, Splunk and CloudFront, the best first. CloudWatch's console
/// calls its time column "Label".
constexpr std::array<std::string_view, 9> rare_time_headings{
    "msec",  "time_iso8601", "time_local", "offset", "seconds",
    "_time", "timebucket",   "date",       "label"};

bool is_time_heading(std::string_view heading) {
  const std::string name = split_heading(heading, Unit::duration).name;
  return std::ranges::contains(usual_headings(TraceFormat::time), name);
}

std::optional<std::size_t> usual_column(const CsvTable& table, std::size_t role) {
  for (const std::string_view heading : usual_headings(role)) {
    if (const auto column = table.column(heading)) return column;
  }
  if (role != TraceFormat::time) return std::nullopt;
  std::optional<std::size_t> found;  // with a unit: "time_ms"
  for (std::size_t i = 0; i < table.header().size(); ++i) {
    if (!is_time_heading(table.header()[i].text)) continue;
    if (found) {
      throw CsvError(table.header()[i],
                     "several columns may be the time (name one, as in \"trace\": {\"file\": ..., "
                     "\"time\": \"COLUMN\"})");
    }
    found = i;
  }
  for (std::size_t i = 0; i < rare_time_headings.size() && !found; ++i) {
    found = table.column(rare_time_headings[i]);
  }
  const bool first =
      !table.header().empty() && TraceLayout::is_rare_time_heading(table.header()[0].text);
  return !found && first ? std::optional<std::size_t>(0) : found;
}

TraceLayout::Tool tool_of(const CsvTable& table) {
  using enum TraceLayout::Tool;
  if (is_k6_export(table)) return k6;
  if (is_jmeter_export(table)) return jmeter;
  if (is_hey_export(table)) return hey;
  if (is_ab_export(table)) return ab;
  const auto header_starts = [&](std::initializer_list<std::string_view> names) {
    return table.header().size() >= names.size() &&
           std::equal(names.begin(), names.end(), table.header().begin(),
                      [](std::string_view name, const CsvCell& cell) {
                        return in_lower_case(cell.text) == name;
                      });
  };
  return header_starts({"time", "object", "size"}) ||
                 header_starts({"version", "time", "op", "size", "lbn"})
             ? libcachesim
             : other;
}

/// Says which columns were taken by another name than their role's, and which are ignored.
std::vector<std::string> column_notes(const CsvTable& table, const TraceFormat& format,
                                      const TraceLayout& layout) {
  constexpr std::size_t max_listed = 4;
  const std::vector<CsvCell>& header = table.header();
  std::vector<std::string> notes;
  std::vector<std::string> taken;
  for (std::size_t role = 0; role < layout.columns.size(); ++role) {
    const auto& column = layout.columns[role];
    if (format.columns[role] || !column) continue;
    const std::string& heading = header[*column].text;
    if (in_lower_case(heading) == TraceFormat::roles[role]) continue;
    taken.push_back(fmt::format("{} from \"{}\"", TraceFormat::roles[role], shown_text(heading)));
  }
  if (!taken.empty()) notes.push_back(fmt::format("took {}", fmt::join(taken, ", ")));
  std::vector<std::string> ignored;
  for (std::size_t i = 0; i < header.size(); ++i) {
    if (std::ranges::contains(layout.columns, std::optional(i)) || layout.metric_column == i) {
      continue;
    }
    ignored.push_back(header[i].text.empty() ? "unnamed" : shown_text(header[i].text));
  }
  if (const std::size_t count = ignored.size(); count > 0) {
    ignored.resize(std::min(count, max_listed));
    notes.push_back(fmt::format("ignored {} ({}{})", with_count(count, "column"),
                                fmt::join(ignored, ", "), count > max_listed ? ", ..." : ""));
  }
  return notes;
}

}  // namespace

std::optional<std::size_t> named_column(const CsvTable& table, const TraceFormat::Column& column) {
  const std::vector<CsvCell>& header = table.header();
  const CsvCell place = header.empty() ? CsvCell{} : header.front();
  if (const auto* position = std::get_if<std::size_t>(&column)) {
    if (*position == 0) return std::nullopt;
    const std::size_t margin = table.left_margin();
    if (!header.empty() && *position > margin + header.size()) {
      throw CsvError(place, fmt::format("there is no column {} (the header has {})", *position,
                                        margin + header.size()));
    }
    return *position - 1 - margin;
  }
  const auto& heading = std::get<std::string>(column);
  if (const auto found = table.column(heading)) return found;
  throw CsvError(place, fmt::format("missing column \"{}\" (the file has {})", shown_text(heading),
                                    table.shown_header()));
}

bool TraceLayout::is_rare_time_heading(std::string_view heading) {
  const std::string name = in_lower_case(heading);
  return std::ranges::contains(rare_time_headings, name) || name.starts_with("@timestamp per ") ||
         name.starts_with("bin(");
}

CsvTable::HeadingTest TraceLayout::heading_test(const TraceFormat& format) {
  if (!format.columns[TraceFormat::time]) return is_time_heading;
  for (const auto& column : format.columns) {
    if (!column || !std::holds_alternative<std::string>(*column)) continue;
    return [wanted = in_lower_case(std::get<std::string>(*column))](std::string_view heading) {
      return in_lower_case(heading) == wanted;
    };
  }
  return {};
}

TraceLayout::TraceLayout(const CsvTable& table, const TraceFormat& format)
    : tool(tool_of(table)), time_unit(format.time_unit) {
  if (table.header().empty() && table.shown_header().empty()) {
    throw CsvError({}, "the trace is empty (the first line names the columns: time,kind,key)");
  }
  for (std::size_t role = 0; role < columns.size(); ++role) {
    if (const auto& named = format.columns[role]) columns[role] = named_column(table, *named);
  }
  for (std::size_t role = 0; role < columns.size(); ++role) {
    if (format.columns[role]) continue;
    auto column = usual_column(table, role);
    if (!column && role == TraceFormat::key && tool == Tool::jmeter) column = table.column("label");
    if (!std::ranges::contains(columns, column)) columns[role] = column;
  }
  const auto time = columns[TraceFormat::time];
  if (!time) {
    throw CsvError({}, fmt::format("missing column \"time\" (the file has {}; say which it is, as "
                                   "in \"trace\": {{\"file\": ..., \"time\": NAME or NUMBER}})",
                                   table.shown_header()));
  }
  if (tool == Tool::k6) metric_column = table.column("metric_name");
  if (!time_unit && !table.header().empty()) {
    const std::string unit = split_heading(table.header()[*time].text, Unit::duration).unit;
    // nginx's $msec is in seconds.
    if (!unit.empty() && table.header()[*time].text != "msec")
      time_unit = parse_duration("1" + unit);
    if (!time_unit && tool == Tool::jmeter) time_unit = std::chrono::milliseconds(1);
  }
  notes = column_notes(table, format, *this);
}

}  // namespace faultline
