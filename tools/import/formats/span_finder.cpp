#include "tools/import/formats/span_finder.hpp"

#include <algorithm>

#include <fmt/core.h>

#include "tools/import/formats/other_formats.hpp"

namespace faultline::traces {
namespace {

bool is_any_field(std::string_view key, std::initializer_list<std::string_view> fields) {
  return std::ranges::any_of(fields, [&](std::string_view field) { return is_field(key, field); });
}

}  // namespace

void SpanFinder::open(JsonTape::Type type, std::string_view key) {
  if (levels_.size() == max_trace_depth) {
    source_.fail(source_.last_place(),
                 fmt::format("nested more than {} levels deep. If this is a trace file, remove "
                             "the value.",
                             max_trace_depth));
  }
  const Level outer = levels_.empty() ? Level{} : levels_.back();
  Level level = outer;
  level.is_list = type == JsonTape::Type::list;
  level.is_span_list = false;
  level.node = outer.role == Role::ignored ? std::nullopt : std::optional(keep(type, key, {}));
  level.place = source_.last_place();
  level.records_before = records();
  if (outer.role == Role::wrapper && !key.empty()) {
    const bool is_scope = is_any_field(key, {"scopeSpans", "instrumentationLibrarySpans"});
    if (is_scope || is_field(key, "spans")) {
      level.within_scope |= is_scope;
      level.is_span_list = !is_scope;
      if (group_depth_ == 0) {
        group_depth_ = levels_.size();
        for (const TapeValue field : tape_.close(*outer.node)) read_origins(field);
      }
    } else if (is_any_field(key, {"batches", "trace"})) {
      is_tempo_ = true;
    } else if (is_any_field(key, {"events", "logs", "resourceLogs", "resourceMetrics",
                                  "resourceProfiles"})) {
      level.role = Role::ignored;
    } else if (!is_any_field(key, {"resourceSpans", "data", "result", "traces"})) {
      level.role = Role::field;
    }
  }
  levels_.push_back(level);
}

void SpanFinder::scalar(std::string_view key, std::string_view text) {
  const Level& level = levels_.back();
  if (level.is_span_list) {
    ++summary_.without_id;
  } else if (level.role == Role::field || (level.role == Role::wrapper && !level.is_list)) {
    keep(JsonTape::Type::scalar, key, text);
  }
}

void SpanFinder::close() {
  const bool is_group = levels_.size() == group_depth_;
  const Level level = levels_.back();
  levels_.pop_back();
  if (!level.node) return;
  const TapeValue value = tape_.close(*level.node);
  if (level.role != Role::wrapper) {
    if (levels_.size() == group_depth_) read_origins(value);
    return;
  }
  if (is_group) {
    end_group();
  } else if (!level.is_list && records() == level.records_before && !read_span(value, level)) {
    if (advice_.empty()) advice_ = advice_on_object(value);
    if (group_depth_ == 0 && value.first()) ++summary_.other_records;
  }
  tape_.erase_from(*level.node);
}

TraceFileSummary SpanFinder::finish(bool cut_off) {
  summary_.cut_off = cut_off;
  if (summary_.spans > 0) return summary_;
  if (!advice_.empty()) source_.fail({}, std::string(advice_));
  if (cut_off) {
    source_.fail(source_.last_place(),
                 "ends before a span and its service are complete. Export or copy the file again.");
  }
  if (summary_.without_id > 0)
    source_.fail({}, "no span has both a trace id and a span id. Export the traces with ids.");
  return summary_;
}

std::size_t SpanFinder::keep(JsonTape::Type type, std::string_view key, std::string_view text) {
  if (tape_.bytes() + key.size() + text.size() > max_record_bytes) source_.fail_too_large();
  return tape_.add(type, key, text);
}

std::uint64_t SpanFinder::records() const {
  return summary_.spans + summary_.without_id + summary_.other_records + waiting_.size();
}

bool SpanFinder::read_span(TapeValue object, const Level& level) {
  const bool listed = !levels_.empty() && levels_.back().is_span_list;
  RawSpan span;
  TapeValue origin;
  std::string_view format;
  if (level.within_scope ? listed : object["startTimeUnixNano"] && object["spanId"]) {
    span = decode_otlp_span(object);
    origin = object["resource"];
    format = is_tempo_ ? "Tempo" : "OTLP";
  } else if (object["localEndpoint"] || (object["traceId"] && object["id"])) {
    span = decode_zipkin_span(object);
    origin = object["localEndpoint"];
    format = "Zipkin";
  } else if (listed || (object["operationName"] && object["startTime"])) {
    span = decode_jaeger_span(object);
    origin = object["process"];
    format = "Jaeger";
  } else {
    return false;
  }
  if (const std::string_view advice = advice_on_span(object); !advice.empty()) {
    source_.fail(level.place, std::string(advice));
  }
  if (span.trace == 0 || span.id == 0) {
    ++summary_.without_id;
    return true;
  }
  if (summary_.format.empty()) summary_.format = format;
  if (origin || group_depth_ == 0) {
    emit(span, decode_origin(origin));
  } else if (origins_.empty()) {
    wait_for_origin(std::move(span), object["processID"].text());
  } else {
    emit(span, origin_of(object["processID"].text()));
  }
  return true;
}

void SpanFinder::read_origins(TapeValue field) {
  if (is_any_field(field.key(), {"resource", "process"})) {
    origins_[""] = decode_origin(field);
  } else if (is_field(field.key(), "processes")) {
    for (const TapeValue process : field) {
      origins_[std::string(process.key())] = decode_origin(process);
    }
  }
}

void SpanFinder::wait_for_origin(RawSpan span, std::string_view process) {
  span.attributes.shrink_to_fit();
  waiting_bytes_ += sizeof(WaitingSpan) + span.name.size() + process.size();
  for (const auto& [key, value] : span.attributes) {
    waiting_bytes_ += sizeof(Attribute) + key.size() + value.size();
  }
  if (waiting_bytes_ > max_waiting_bytes) {
    source_.fail(levels_[group_depth_ - 1].place,
                 fmt::format("more than {} MB of spans stand before their \"resource\" or "
                             "\"processes\". Put that key first, or export smaller batches.",
                             max_waiting_bytes / 1'000'000));
  }
  waiting_.push_back({std::move(span), std::string(process)});
}

void SpanFinder::end_group() {
  for (auto& [span, process] : waiting_) {
    RawSpan released = std::move(span);
    emit(released, origin_of(process));
  }
  waiting_.clear();
  waiting_bytes_ = 0;
  origins_.clear();
  group_depth_ = 0;
}

void SpanFinder::emit(RawSpan& span, const SpanOrigin& origin) {
  if (origin.service.size() > max_service_name_bytes) {
    source_.fail(source_.last_place(),
                 fmt::format("the name of this span's service has more than {} bytes. Shorten it.",
                             max_service_name_bytes));
  }
  span.service = origin.service;
  span.resource = origin.attributes;
  ++summary_.spans;
  sink_(span);
}

const SpanOrigin& SpanFinder::origin_of(std::string_view process) const {
  static const SpanOrigin unknown;
  const auto found = origins_.find(process);
  return found == origins_.end() ? unknown : found->second;
}

}  // namespace faultline::traces
