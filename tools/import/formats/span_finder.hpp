// Finds the spans in a stream of JSON values, and joins each with its resource or process.
#pragma once

#include <deque>
#include <map>

#include "tools/import/formats/byte_source.hpp"
#include "tools/import/formats/span_fields.hpp"

namespace faultline::traces {

inline constexpr std::size_t max_trace_depth = 100;
/// This limits the spans that precede their resource or process, as those of a Jaeger trace do.
inline constexpr std::size_t max_waiting_bytes = 256'000'000;
inline constexpr std::size_t max_service_name_bytes = 4096;

class SpanFinder {
 public:
  SpanFinder(const ByteSource& source, const SpanSink& sink) : source_(source), sink_(sink) {}

  /// `key` is empty outside objects.
  void open(JsonTape::Type type, std::string_view key);
  void scalar(std::string_view key, std::string_view text);
  void close();

  /// Throws BadInput if there was no span.
  TraceFileSummary finish(bool cut_off);

 private:
  enum class Role : std::uint8_t {
    wrapper,  ///< a span, or on the way to spans; forgotten when it closes
    field,    ///< kept until its wrapper closes
    ignored,  ///< kept without its contents
  };
  struct Level {
    Role role = Role::wrapper;
    bool is_list = false;
    bool is_span_list = false;
    bool within_scope = false;  ///< OTLP's scopeSpans, or inside them
    std::optional<std::size_t> node;
    ByteSource::Place place;
    std::uint64_t records_before = 0;
  };
  struct WaitingSpan {
    RawSpan span;
    std::string process;
  };

  std::size_t keep(JsonTape::Type type, std::string_view key, std::string_view text);
  std::uint64_t records() const;
  bool read_span(TapeValue object, const Level& level);
  void read_origins(TapeValue field);
  void wait_for_origin(RawSpan span, std::string_view process);
  void end_group();
  void emit(RawSpan& span, const SpanOrigin& origin);
  const SpanOrigin& origin_of(std::string_view process) const;

  const ByteSource& source_;
  const SpanSink& sink_;
  TraceFileSummary summary_;
  JsonTape tape_;
  std::vector<Level> levels_;
  bool is_tempo_ = false;
  std::string_view advice_;

  // A group is an object with spans and their origins: OTLP's ResourceSpans or Jaeger's trace.
  std::size_t group_depth_ = 0;                             ///< It is 0 outside a group.
  std::map<std::string, SpanOrigin, std::less<>> origins_;  ///< by process id; "" for all spans
  std::deque<WaitingSpan> waiting_;
  std::size_t waiting_bytes_ = 0;
};

}  // namespace faultline::traces
