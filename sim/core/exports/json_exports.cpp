// Exports in JSON: a line for each request (k6, nginx), and what Prometheus and CloudWatch answer.
#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/core/csv.hpp"
#include "sim/core/exports/binned.hpp"
#include "sim/core/exports/transcript.hpp"

namespace faultline {
namespace {

using ExportJson = nlohmann::json;

/// Returns a discarded value if the text is not JSON.
ExportJson parse_export(std::string_view text) {
  return ExportJson::parse(text.begin(), text.end(), nullptr, false);
}

/// Null if there is none.
const ExportJson& member_of(const ExportJson& object, const char* key) {
  static const ExportJson none;
  const auto found = object.find(key);
  return found == object.end() ? none : *found;
}

std::string cell_text(const ExportJson& value) {
  if (value.is_string()) return value.get<std::string>();
  return value.is_null() || value.is_structured() ? "" : value.dump();
}

/// A row of each line. A nested field's column has its own name, or its path if that is taken.
class JsonLines {
 public:
  void add(const ExportJson& object, std::size_t line) {
    const ExportJson& type = member_of(object, "type");
    if (object.contains("metric") && (type == "Metric" || type == "Point")) {
      k6_ = true;
      if (type == "Point") add_k6_sample(object);
    } else {
      add_fields(object, "", 0);
    }
    writer_.end_row(line);
  }
  Transcript finish() { return writer_.finish(k6_ ? "read as JSON of k6" : "read as JSON Lines"); }

 private:
  /// Adds a row with the columns of k6's CSV.
  void add_k6_sample(const ExportJson& sample) {
    const ExportJson& data = member_of(sample, "data");
    writer_.set("metric_name", cell_text(member_of(sample, "metric")));
    writer_.set("timestamp", cell_text(member_of(data, "time")));
    writer_.set("metric_value", cell_text(member_of(data, "value")));
    add_fields(member_of(data, "tags"), "", 0);
  }

  void add_fields(const ExportJson& object, const std::string& prefix, int depth) {
    constexpr int max_depth = 8;
    if (!object.is_object() || depth == max_depth) return;
    for (const auto& [key, value] : object.items()) {
      if (value.is_structured()) continue;
      const std::string path = prefix + key;
      const bool owns_name = paths_.try_emplace(key, path).first->second == path;
      add_field(owns_name ? key : path, cell_text(value));
    }
    for (const auto& [key, value] : object.items()) {
      if (value.is_object()) add_fields(value, prefix + key + ".", depth + 1);
    }
  }

  /// nginx's variables for the request get the names that a trace is read by.
  void add_field(const std::string& name, const std::string& text) {
    const std::size_t blank = text.find(' ');
    const std::size_t protocol = text.rfind(" HTTP/");
    if (name == "request" && protocol != std::string::npos && protocol > blank) {
      writer_.set("method", text.substr(0, blank));
      writer_.set("url", text.substr(blank + 1, protocol - blank - 1));
    } else if (name == "request_method") {
      writer_.set("method", text);
    } else if (name == "request_uri" || name == "uri" || name == "path") {
      writer_.set("url", text);
    } else {
      writer_.set(name, text);
    }
  }

  TranscriptWriter writer_;
  std::map<std::string, std::string> paths_;  ///< Maps each name to the path of its field.
  bool k6_ = false;
};

/// /api/v1/query and /api/v1/query_range: a row for each sample of each series.
Transcript transcribe_prometheus_query(const ExportJson& result) {
  TranscriptWriter writer;
  for (const ExportJson& series : result) {
    const auto write = [&](const ExportJson& sample) {
      if (!sample.is_array() || sample.size() != 2) return;
      writer.set("time", cell_text(sample[0]));
      for (const auto& [label, text] : member_of(series, "metric").items()) {
        writer.set(label, cell_text(text));
      }
      writer.set("value", cell_text(sample[1]));
      writer.end_row(1);
    };
    write(member_of(series, "value"));
    for (const ExportJson& sample : member_of(series, "values")) write(sample);
  }
  return writer.finish("read as a response of Prometheus");
}

/// get-metric-statistics: a column for each statistic, such as "RequestCount Sum" and "p99".
Transcript transcribe_cloudwatch_statistics(const ExportJson& response) {
  TranscriptWriter writer;
  const std::string metric = cell_text(member_of(response, "Label"));
  for (const ExportJson& point : member_of(response, "Datapoints")) {
    if (!point.is_object()) continue;
    std::string unit = cell_text(member_of(point, "Unit"));
    unit = unit == "Count/Second" ? "/s" : unit.ends_with("conds") || unit == "Bytes" ? unit : "";
    writer.set("time", cell_text(member_of(point, "Timestamp")));
    for (const auto& [statistic, value] : point.items()) {
      if (value.is_number())
        writer.set(fmt::format("{} {}", metric, statistic), value.dump() + unit);
    }
    for (const auto& [percentile, value] : member_of(point, "ExtendedStatistics").items()) {
      writer.set(percentile, cell_text(value) + unit);
    }
    writer.end_row(1);
  }
  return writer.finish("read as statistics of CloudWatch");
}

/// get-metric-data: a column for each metric, named by its label.
Transcript transcribe_cloudwatch_data(const ExportJson& results) {
  std::map<std::string, std::map<std::string, std::string>> by_time;
  std::map<std::string, std::string> ids;  // Maps each label to the ID of its metric.
  bool partial = false;
  for (const ExportJson& result : results) {
    const ExportJson& times = member_of(result, "Timestamps");
    const ExportJson& values = member_of(result, "Values");
    if (!times.is_array() || !values.is_array() || times.size() != values.size()) {
      throw CsvError({}, "a result of CloudWatch needs as many \"Timestamps\" as \"Values\"");
    }
    partial = partial || (result.contains("StatusCode") && result["StatusCode"] != "Complete");
    const std::string id = cell_text(member_of(result, "Id"));
    std::string label = cell_text(member_of(result, "Label"));
    if (label.empty() || ids.try_emplace(label, id).first->second != id) label += " " + id;
    for (std::size_t i = 0; i < times.size(); ++i) {
      by_time[cell_text(times[i])][label] = cell_text(values[i]);
    }
  }
  TranscriptWriter writer;
  for (const auto& [time, cells] : by_time) {
    writer.set("time", time);
    for (const auto& [label, value] : cells) writer.set(label, value);
    writer.end_row(1);
  }
  return writer.finish(partial
                           ? "read as metrics of CloudWatch, which says that they are incomplete"
                           : "read as metrics of CloudWatch");
}

/// k6's end-of-test summary has the percentiles in milliseconds. handleSummary() nests them.
Transcript transcribe_k6_summary(const ExportJson& trend) {
  TranscriptWriter writer;
  for (const auto& [name, value] : (trend.contains("values") ? trend["values"] : trend).items()) {
    if (percentile_named(name)) writer.set(name, cell_text(value) + "ms");
  }
  writer.end_row(1);
  return writer.finish("read as the percentiles of http_req_duration in a summary of k6");
}

std::optional<Transcript> transcribe_response(const ExportJson& json) {
  const ExportJson& trend = member_of(member_of(json, "metrics"), "http_req_duration");
  if (trend.is_object()) return transcribe_k6_summary(trend);
  const ExportJson& data = member_of(json, "data");
  if (data.contains("resultType")) return transcribe_prometheus_query(member_of(data, "result"));
  if (json.contains("Datapoints")) return transcribe_cloudwatch_statistics(json);
  if (json.contains("MetricDataResults")) {
    return transcribe_cloudwatch_data(member_of(json, "MetricDataResults"));
  }
  return std::nullopt;
}

/// Throws CsvError at the place where the parser stops.
void refuse_broken_document(std::string_view text) {
  try {
    std::ignore = ExportJson::parse(text);
  } catch (const ExportJson::parse_error& error) {
    const auto above =
        static_cast<std::size_t>(std::ranges::count(text.substr(0, error.byte - 1), '\n'));
    throw CsvError({"", above + 1, 1}, "the JSON is malformed or cut off here (export it again)");
  } catch (const ExportJson::out_of_range&) {
    throw CsvError({}, "the JSON has a number that is too large (remove it)");
  }
}

/// `{"` or `[{`, with any blanks between. A heading such as {job="api"} is not JSON.
bool begins_like_json(std::string_view text) {
  std::string first;
  for (std::size_t i = 0; i < text.size() && first.size() < 2; ++i) {
    if (!std::string_view(" \t\r\n").contains(text[i])) first += text[i];
  }
  return first == "{\"" || first == "[{";
}

}  // namespace

std::optional<Transcript> transcribe_json(std::string_view text) {
  if (!begins_like_json(text)) return std::nullopt;
  JsonLines rows;
  const ExportJson whole = parse_export(text);
  if (whole.is_array()) {
    for (const ExportJson& object : whole) rows.add(object, 1);
    return rows.finish();
  }
  if (auto response = transcribe_response(whole)) return response;
  // A list, or an object whose first key has a line of its own, is one document.
  const std::string_view opening = text.substr(0, text.find('"'));
  if (whole.is_discarded() &&
      opening.find_first_of("[\n", opening.find_first_of("[{")) != std::string_view::npos)
    refuse_broken_document(text);
  for_each_line(text, [&](std::string_view line, std::size_t number) {
    const ExportJson object = parse_export(line);
    if (!object.is_object()) {
      throw CsvError({"", number, 1},
                     fmt::format("{} (JSON is read as an object on each line, a list of objects, a "
                                 "summary of k6, or a response of Prometheus or CloudWatch)",
                                 whole.is_object() ? "this JSON is no known export"
                                                   : "this line is not a whole JSON object"));
    }
    rows.add(object, number);
    return true;
  });
  return rows.finish();
}

}  // namespace faultline
