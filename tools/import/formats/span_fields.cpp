#include "tools/import/formats/span_fields.hpp"

#include <algorithm>

#include "sim/core/plain_text.hpp"

namespace faultline::traces {
namespace {

constexpr std::int64_t max_span_start = (std::int64_t{1} << 62) - 1;
constexpr std::int64_t max_span_duration = std::int64_t{365} * 86'400 * 1'000'000'000;

/// A bijection that keeps 0.
std::uint64_t scramble(std::uint64_t bits) {
  bits = (bits ^ (bits >> 32)) * 0x9E3779B97F4A7C15;
  bits = (bits ^ (bits >> 29)) * 0xBF58476D1CE4E5B9;
  return bits ^ (bits >> 32);
}

int hex_digit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

int base64_digit(char c) {
  if (c >= 'A' && c <= 'Z') return c - 'A';
  if (c >= 'a' && c <= 'z') return c - 'a' + 26;
  if (c >= '0' && c <= '9') return c - '0' + 52;
  if (c == '+' || c == '-') return 62;
  return c == '/' || c == '_' ? 63 : -1;
}

/// Leading zeros do not count, since Jaeger omits them.
std::uint64_t decode_id(TapeValue value) {
  std::string_view text = value.text();
  if (text.starts_with("0x") && (text.size() == 18 || text.size() == 34)) text.remove_prefix(2);
  const std::string_view unpadded = text.substr(0, text.find_last_not_of('=') + 1);
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  const auto append = [&](int digit, int bits) {
    high = high << bits | low >> (64 - bits);
    low = low << bits | static_cast<std::uint64_t>(digit);
  };
  if (text.size() <= 32 && std::ranges::all_of(text, [](char c) { return hex_digit(c) >= 0; })) {
    for (const char c : text) append(hex_digit(c), 4);
  } else if ((unpadded.size() == 11 || unpadded.size() == 22) &&
             std::ranges::all_of(unpadded, [](char c) { return base64_digit(c) >= 0; })) {
    for (const char c : unpadded.substr(0, unpadded.size() - 1)) append(base64_digit(c), 6);
    const int spare_bits = unpadded.size() == 11 ? 2 : 4;
    append(base64_digit(unpadded.back()) >> spare_bits, 6 - spare_bits);
  } else {
    for (const char c : text) high = scramble(high + static_cast<unsigned char>(c));
  }
  return scramble(low ^ scramble(high));
}

/// Nanoseconds from 0 to `max`, of a value that counts in `unit` nanoseconds.
std::optional<std::int64_t> decode_time(TapeValue value, std::int64_t unit, std::int64_t max) {
  if (const auto count = integer_in<std::int64_t>(value.text())) {
    if (*count >= 0 && *count <= max / unit) return *count * unit;
  } else {
    const double real = finite_number(value.text()).value_or(-1) * static_cast<double>(unit);
    if (real >= 0 && real < static_cast<double>(max)) return static_cast<std::int64_t>(real);
  }
  return std::nullopt;
}

RawSpan::Kind decode_kind(std::string_view text) {
  using Kind = RawSpan::Kind;
  constexpr std::string_view prefix = "SPAN_KIND_";
  if (text.starts_with(prefix)) text.remove_prefix(prefix.size());
  if (text == "2" || is_field(text, "server")) return Kind::server;
  if (text == "3" || is_field(text, "client")) return Kind::client;
  if (text == "4" || is_field(text, "producer")) return Kind::producer;
  if (text == "5" || is_field(text, "consumer")) return Kind::consumer;
  return Kind::internal;
}

bool is_error_status(std::string_view code) {
  return code == "2" || code == "STATUS_CODE_ERROR" || is_field(code, "error");
}

/// From an object, or from a list of keys and values.
void add_attributes(TapeValue all, std::vector<Attribute>& attributes) {
  const bool listed = all.is(JsonTape::Type::list);
  for (const TapeValue entry : all) {
    TapeValue value = listed ? entry["value"] : entry;
    if (listed && value.is(JsonTape::Type::object)) value = value.first();  // OTLP's AnyValue
    if (value.is(JsonTape::Type::scalar)) {
      attributes.emplace_back(listed ? entry["key"].text() : entry.key(), value.text());
    }
  }
}

void add_if_absent(std::string_view key, TapeValue value, std::vector<Attribute>& attributes) {
  if (!value.text().empty() && !std::ranges::contains(attributes, key, &Attribute::first)) {
    attributes.emplace_back(key, value.text());
  }
}

/// What all formats share, and the tags that stand for fields.
RawSpan decode_common_fields(TapeValue object) {
  RawSpan span;
  span.trace = decode_id(object["traceId"]);
  span.kind = decode_kind(object["kind"].text());
  span.attributes.reserve(16);
  add_attributes(object["attributes"], span.attributes);
  add_attributes(object["tags"], span.attributes);
  for (const auto& [name, value] : span.attributes) {
    const std::string_view key = name;
    if (key == "span.kind" && span.kind == RawSpan::Kind::internal) span.kind = decode_kind(value);
    if (key == "error" && !is_field(value, "false")) span.failed = true;
    if (key == "otel.status_code" && is_error_status(value)) span.failed = true;
  }
  return span;
}

}  // namespace

SpanOrigin decode_origin(TapeValue origin) {
  SpanOrigin decoded{std::string(origin["serviceName"].text()), {}};
  add_attributes(origin["attributes"], decoded.attributes);
  add_attributes(origin["tags"], decoded.attributes);
  add_if_absent("ip", origin["ipv4"], decoded.attributes);
  add_if_absent("ip", origin["ipv6"], decoded.attributes);
  for (const auto& [key, value] : decoded.attributes) {
    if (decoded.service.empty() && key == "service.name") decoded.service = value;
  }
  return decoded;
}

RawSpan decode_otlp_span(TapeValue object) {
  RawSpan span = decode_common_fields(object);
  span.id = decode_id(object["spanId"]);
  span.parent = decode_id(object["parentSpanId"]);
  span.link = decode_id(object["links"].first()["spanId"]);
  for (const TapeValue link : object["links"])
    span.links += decode_id(link["spanId"]) != span.parent;
  span.name = object["name"].text();
  span.start = decode_time(object["startTimeUnixNano"], 1, max_span_start);
  const auto end = decode_time(object["endTimeUnixNano"], 1, max_span_start);
  if (span.start && end > 0 && end >= span.start && *end - *span.start <= max_span_duration) {
    span.duration = *end - *span.start;
  } else if (span.start == 0) {
    span.start.reset();  // protobuf's default
  }
  span.failed |= is_error_status(object["status"]["code"].text());
  add_if_absent("w3c.tracestate", object["traceState"], span.attributes);
  return span;
}

RawSpan decode_jaeger_span(TapeValue object) {
  RawSpan span = decode_common_fields(object);
  span.id = decode_id(object["spanID"]);
  span.parent = decode_id(object["parentSpanID"]);
  for (const bool follows : {false, true}) {
    for (const TapeValue reference : object["references"]) {
      if (is_field(reference["refType"].text(), "followsFrom") != follows) continue;
      const std::uint64_t id = decode_id(reference["spanID"]);
      const TapeValue trace = reference["traceID"];
      const bool within_trace = !trace || decode_id(trace) == span.trace;
      if (span.parent == 0 && within_trace) span.parent = id;
      if (span.link == 0 && (id != span.parent || !within_trace)) span.link = id;
      span.links += id != span.parent;
    }
  }
  span.name = object["operationName"].text();
  span.start = decode_time(object["startTime"], 1000, max_span_start);
  span.duration = decode_time(object["duration"], 1000, max_span_duration);
  return span;
}

RawSpan decode_zipkin_span(TapeValue object) {
  RawSpan span = decode_common_fields(object);
  span.id = decode_id(object["id"]);
  span.parent = decode_id(object["parentId"]);
  span.name = object["name"].text();
  span.start = decode_time(object["timestamp"], 1000, max_span_start);
  span.duration = decode_time(object["duration"], 1000, max_span_duration);
  // Spans that were converted from version 1 may keep its core annotations in place of a kind.
  for (const TapeValue annotation : object["annotations"]) {
    if (span.kind != RawSpan::Kind::internal) break;
    const std::string_view value = annotation["value"].text();
    if (value == "cs") span.kind = RawSpan::Kind::client;
    if (value == "sr") span.kind = RawSpan::Kind::server;
    if (value == "ms") span.kind = RawSpan::Kind::producer;
    if (value == "mr") span.kind = RawSpan::Kind::consumer;
  }
  const TapeValue peer = object["remoteEndpoint"];
  add_if_absent("peer.service", peer["serviceName"], span.attributes);
  add_if_absent("network.peer.address", peer["ipv4"], span.attributes);
  add_if_absent("network.peer.address", peer["ipv6"], span.attributes);
  add_if_absent("network.peer.port", peer["port"], span.attributes);
  return span;
}

}  // namespace faultline::traces
