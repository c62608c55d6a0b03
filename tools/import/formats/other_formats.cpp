#include "tools/import/formats/other_formats.hpp"

#include <algorithm>

namespace faultline::traces {
namespace {

constexpr std::string_view console_advice =
    "this is the output of a console or debug exporter. Send the spans to an OpenTelemetry "
    "Collector and record them with its file exporter.";

}  // namespace

std::string_view advice_on_bytes(std::string_view head) {
  const auto has = [&](std::string_view part) { return head.contains(part); };
  const auto has_at = [&](std::size_t at, std::string_view part) {
    return head.size() > at && head.substr(at).starts_with(part);
  };
  if (has_at(0, {"\0\0\0\0", 4}))
    head.remove_prefix(std::min(head.find_first_not_of('\0'), head.size()));
  constexpr std::string_view zstd = "\x28\xB5\x2F\xFD";
  if (has_at(0, zstd)) return "this is compressed with zstd. Unpack it with unzstd first.";
  if (has_at(4, zstd)) {
    return "this has records that are compressed with zstd. Remove \"compression\" from the "
           "Collector's file exporter and record again.";
  }
  if (has_at(0, "PK\3\4")) return "this is a zip archive. Unpack it with unzip first.";
  if (has_at(257, "ustar")) return "this is a tar archive. Unpack it with tar -xf first.";
  if (has_at(0, "BZh")) return "this is compressed with bzip2. Unpack it with bunzip2 first.";
  if (has_at(1, "7zXZ")) return "this is compressed with xz. Unpack it with unxz first.";
  if (has_at(0, "\x1F\x8B")) return "this is gzipped twice. Unpack it with gunzip first.";
  if (has_at(0, "PAR1")) return "this is Parquet. Export the traces as OTLP JSON.";
  if (has_at(0, "\xFF\xFE") || has_at(0, "\xFE\xFF") || has_at(0, {"{\0", 2}) ||
      has_at(0, {"[\0", 2})) {
    return "this is UTF-16. Save the file as UTF-8.";
  }
  if (std::ranges::any_of(head, [](unsigned char c) { return c < '\t' || c == 0x12; })) {
    return "this is binary, perhaps protobuf. Export the traces as JSON: in the Collector's file "
           "exporter, set \"format: json\".";
  }
  if (has("traceId: '") || has("  resource: {") || has("Activity.TraceId") ||
      has("ResourceSpans #") || has("LoggingSpanExporter")) {
    return console_advice;
  }
  if (has_at(0, "<")) {
    return "this is HTML or XML. Download the traces as JSON, and check the address and the login.";
  }
  return {};
}

std::string_view advice_on_object(TapeValue object) {
  if (object["context"]["spanId"] || object["spanContext"]) return console_advice;
  if (object["rootServiceName"] || object["spanSets"] || object["spanSet"]) {
    return "this is a search result, which lists traces without their spans. Download each from "
           "Tempo's /api/traces/ID.";
  }
  if (object["workloads"] || object["topology"]) {
    return "this is a scenario, not a trace file. Run it with \"faultline run\".";
  }
  if (object["resourceLogs"] || object["resourceMetrics"]) {
    return "this has logs or metrics, but no spans. Add the file exporter to the Collector's "
           "traces pipeline.";
  }
  // A log record has a span's id too, but neither its parent nor its name.
  if (object["spanId"] && (object["parentId"] || object["parentSpanId"] || object["spanName"] ||
                           object["operationName"])) {
    return "this has spans, but in a layout that faultline does not read. Export the traces as "
           "OTLP, Tempo, Jaeger or Zipkin v2 JSON.";
  }
  return {};
}

std::string_view advice_on_span(TapeValue span) {
  if (span["binaryAnnotations"] ||
      (span["annotations"].first()["endpoint"] && !span["localEndpoint"])) {
    return "this is a span of Zipkin v1. Download the traces from /api/v2/traces.";
  }
  if (span["startTime"].text().contains(':')) {
    return "\"startTime\" is a date, not a number of microseconds. Download the traces from "
           "Jaeger's /api/traces, or export them as OTLP JSON.";
  }
  return {};
}

}  // namespace faultline::traces
